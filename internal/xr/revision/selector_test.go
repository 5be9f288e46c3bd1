// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package revision

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

func TestDefaultRevisionSelector(t *testing.T) {
	revisions := []v1.CompositionRevision{sample.Revision("c", 1), sample.Revision("c", 2), sample.Revision("c", 3)}
	revisions[1].Labels["channel"], revisions[2].Labels["channel"] = "stable", "beta"
	stable := map[string]string{"channel": "stable"}
	unlabeled := []metav1.LabelSelectorRequirement{{Key: "channel", Operator: metav1.LabelSelectorOpDoesNotExist}}
	cases := map[string]struct {
		selector      metav1.LabelSelector
		xr            object
		want, wantErr string
	}{
		"NewXR":              {selector: metav1.LabelSelector{MatchLabels: stable}, want: "c-2"},
		"NoRollback":         {selector: metav1.LabelSelector{MatchLabels: stable}, xr: object{"compositionRevisionRef": named("c-3")}, want: "c-3"},
		"MatchingRevision":   {selector: metav1.LabelSelector{MatchLabels: stable}, xr: object{"compositionRevisionRef": named("c-2")}, want: "c-3"},
		"EmptySelectorOfXR":  {selector: metav1.LabelSelector{MatchLabels: stable}, xr: object{"compositionRevisionSelector": object{"matchLabels": object{}}}, want: "c-3"},
		"IgnoredExpressions": {selector: metav1.LabelSelector{MatchLabels: stable, MatchExpressions: unlabeled}, want: "c-2"},
		"OnlyExpressions":    {selector: metav1.LabelSelector{MatchExpressions: unlabeled}, wantErr: "matchLabels"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			xrd := &v1.CompositeResourceDefinition{}
			xrd.Spec.DefaultCompositionRevisionSelector = &tc.selector
			got, err := Select(sample.App("x", tc.xr), xrd, "c", revisions)
			switch {
			case tc.wantErr != "":
				if err == nil || !strings.Contains(err.Error(), tc.wantErr) {
					t.Errorf("error = %v, want it to contain %q", err, tc.wantErr)
				}
			case err != nil:
				t.Error(err)
			case got.Name != tc.want:
				t.Errorf("selected %s, want %s", got.Name, tc.want)
			}
		})
	}
}
