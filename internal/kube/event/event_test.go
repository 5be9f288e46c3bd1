// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package event

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestTruncate(t *testing.T) {
	long := strings.Repeat("ä", 100)
	for limit := range 20 {
		got := Truncate(long, limit+3)
		if len(got) > limit+3 || !utf8.ValidString(got) {
			t.Errorf("truncated to %d bytes: got %q", limit+3, got)
		}
	}
	if got := Truncate("short", 10); got != "short" {
		t.Errorf("got %q", got)
	}
}

func TestJoinNames(t *testing.T) {
	for limit, want := range map[int]string{2: "a, b and 1 more", 3: "a, b, c"} {
		if got := JoinNames([]string{"a", "b", "c"}, limit); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
