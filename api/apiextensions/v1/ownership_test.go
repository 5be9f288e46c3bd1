// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import "testing"

// These names must match the ones on objects that Crossplane created.
func TestNamesMatchCrossplane(t *testing.T) {
	for got, want := range map[string]string{
		FinalizerDefinition:               "defined.apiextensions.crossplane.io",
		CompositeFieldManager:             "apiextensions.crossplane.io/composite",
		ComposedFieldManagerPrefix + "1f": "apiextensions.crossplane.io/composed/1f",
	} {
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestIsPredecessor(t *testing.T) {
	own := ComposedFieldManagerPrefix + "1f"
	tests := map[string]struct {
		other, owner string
		want         bool
	}{
		"Itself":             {other: own, owner: own},
		"AnotherHash":        {other: ComposedFieldManagerPrefix + "2e", owner: own, want: true},
		"NestedXRManager":    {other: CompositeFieldManager, owner: own},
		"ParentXRManager":    {other: own, owner: CompositeFieldManager},
		"AClaim":             {other: "apiextensions.crossplane.io/claim", owner: CompositeFieldManager},
		"Kubectl":            {other: "kubectl", owner: own},
		"AnotherApplication": {other: "argocd/composite", owner: CompositeFieldManager},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			if got := IsPredecessor(tc.other, tc.owner); got != tc.want {
				t.Errorf("got %t, want %t", got, tc.want)
			}
		})
	}
}
