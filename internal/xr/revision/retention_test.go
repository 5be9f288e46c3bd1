// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package revision

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

func TestUnusedRevisions(t *testing.T) {
	selecting := func(labels map[string]any) map[string]any {
		return map[string]any{"compositionRevisionSelector": map[string]any{"matchLabels": labels}}
	}
	stable := selecting(map[string]any{"channel": "stable", "tier": "a"})
	for name, tc := range map[string]struct {
		xrs         []map[string]any
		xrdDefault  *metav1.LabelSelector
		unvalidated int64
		want        string
	}{
		"latest":             {want: "[4 3 2 1]"},
		"unvalidated latest": {unvalidated: 5, want: "[3 2 1]"},
		"reference":          {xrs: []map[string]any{{"compositionRevisionRef": map[string]any{"name": "c-1"}}}, want: "[4 3 2]"},
		"selector":           {xrs: []map[string]any{stable}, want: "[4 2 1]"},
		"unvalidated match":  {xrs: []map[string]any{stable}, unvalidated: 3, want: "[4 1]"},
		"forged selector":    {xrs: []map[string]any{stable, selecting(map[string]any{"channel": "stable,tier=a"})}, want: "[4 2 1]"},
		"default selector":   {xrdDefault: &metav1.LabelSelector{MatchLabels: map[string]string{"channel": "stable"}}, want: "[4 2 1]"},
		"default expression": {
			xrdDefault: &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "channel", Operator: metav1.LabelSelectorOpExists}}},
			want:       "[4 2 1]",
		},
	} {
		t.Run(name, func(t *testing.T) {
			all := make([]v1.CompositionRevision, 0, 5)
			for _, n := range []int64{2, 5, 1, 4, 3} {
				r := sample.Revision("c", n)
				if n <= 3 {
					r.Labels["channel"], r.Labels["tier"] = "stable", "a"
				}
				if n == tc.unvalidated {
					r.Status.Conditions = nil
				}
				all = append(all, r)
			}
			uses := NewUses()
			uses.AddDefinition(&v1.CompositeResourceDefinition{Spec: v1.CompositeResourceDefinitionSpec{DefaultCompositionRevisionSelector: tc.xrdDefault}})
			for _, fields := range tc.xrs {
				uses.AddXR(sample.App("xr", fields))
			}
			got := make([]int64, 0, len(all))
			for _, r := range uses.Unused(all) {
				got = append(got, r.Spec.Revision)
			}
			if fmt.Sprint(got) != tc.want {
				t.Errorf("unused revisions are %v, want %s", got, tc.want)
			}
		})
	}
}
