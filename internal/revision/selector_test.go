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

func TestDefaultRevisionSelectorMatchExpressions(t *testing.T) {
	revisions := []v1.CompositionRevision{sample.Revision("c", 1), sample.Revision("c", 2), sample.Revision("c", 3)}
	revisions[1].Labels["channel"], revisions[2].Labels["channel"] = "stable", "beta"
	cases := map[string]struct {
		operator      metav1.LabelSelectorOperator
		values        []string
		xr            object
		want, wantErr string
	}{
		"In":           {operator: metav1.LabelSelectorOpIn, values: []string{"stable", "lts"}, want: "c-2"},
		"DoesNotExist": {operator: metav1.LabelSelectorOpDoesNotExist, want: "c-1"},
		"NoMatch":      {operator: metav1.LabelSelectorOpIn, values: []string{"lts"}, wantErr: "channel in (lts)"},
		"Invalid":      {operator: "Like", wantErr: "spec.defaultCompositionRevisionSelector"},
		"XROverridesDefault": {
			operator: metav1.LabelSelectorOpDoesNotExist, want: "c-2",
			xr: object{"compositionRevisionSelector": object{"matchLabels": object{"channel": "stable"}}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			xrd := &v1.CompositeResourceDefinition{}
			xrd.Spec.DefaultCompositionRevisionSelector = &metav1.LabelSelector{
				MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "channel", Operator: tc.operator, Values: tc.values}},
			}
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
