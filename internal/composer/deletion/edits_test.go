// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package deletion

import (
	"testing"

	"k8s.io/apimachinery/pkg/types"
)

func TestNestedChangeFollowsAnEditOnlyIfNoOtherIsPending(t *testing.T) {
	type run struct {
		spec uint64
		edit bool
	}
	for name, tc := range map[string]struct {
		runs []run
		want bool
	}{
		"edit, then a retry":       {[]run{{1, false}, {2, true}, {2, false}}, true},
		"unknown former spec":      {[]run{{1, true}}, false},
		"edit without effect":      {[]run{{1, false}, {1, true}}, false},
		"edit, then another cause": {[]run{{1, false}, {2, true}, {3, false}}, false},
		"another cause, then edit": {[]run{{1, false}, {2, false}, {3, true}}, false},
	} {
		var edits Edits
		for _, r := range tc.runs {
			var changes Changes
			if r.edit {
				changes.Edit = &Edit{}
			}
			edits.PassOn("parent", map[types.UID]uint64{"nested": r.spec}, changes)
		}
		if got, again := edits.Take("nested").IsOnlyEdit(), edits.Take("nested").IsOnlyEdit(); got != tc.want || again {
			t.Errorf("%s: got %t and then %t, want %t and then false", name, got, again, tc.want)
		}
	}
}
