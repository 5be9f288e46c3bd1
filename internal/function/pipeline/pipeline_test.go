// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"testing"
	"time"
)

func TestOutputExpiresWithEarliestResponse(t *testing.T) {
	var out Output
	current := time.Now()
	for _, expires := range []time.Time{{}, current.Add(time.Hour), current.Add(time.Minute), {}, current.Add(2 * time.Minute)} {
		out.expireBy(expires)
	}
	if want := current.Add(time.Minute); !out.Expires.Equal(want) {
		t.Errorf("it expires at %s, want %s", out.Expires, want)
	}
}
