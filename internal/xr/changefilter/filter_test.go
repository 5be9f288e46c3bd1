// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package changefilter

import (
	"strconv"
	"strings"
	"testing"
)

func TestNewRejectsInvalidPaths(t *testing.T) {
	for _, path := range []string{"", ".status[", "{.status}", ".status.conditions[*]", `.a[?(@.b=="c")]`, "status", "'status'", "{.a}{.b}", "..a..b.c", ".a['b','c'].d", ".a[?(@.b[0,0]==1)].c", "status.free", ".metadata.labels['a.b/c']"} {
		if _, err := New(nil, []string{path}); err == nil || !strings.Contains(err.Error(), strconv.Quote(path)) {
			t.Errorf("want an error naming ignore path %q, got %v", path, err)
		}
	}
	if _, err := New([]string{".status["}, nil); err == nil {
		t.Error("an unterminated reactTo path was accepted")
	}
}
