// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import "testing"

// These names must match the ones on objects that Crossplane created.
func TestNamesOfTheDefaultGroup(t *testing.T) {
	for got, want := range map[string]string{
		DefaultGroup.FinalizerDefinition(): "defined.apiextensions.crossplane.io",
		CompositeFieldManager:              "apiextensions.crossplane.io/composite",
		ComposedFieldManagerPrefix + "1f":  "apiextensions.crossplane.io/composed/1f",
	} {
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestGroupIsValid(t *testing.T) {
	for group, want := range map[Group]bool{
		DefaultGroup: true, BesideGroup: true, "apiextensions.example.org": true,
		"": false, "apiextensions.": false, "apiextensions.k8s": false, "crossplane.io": false, "pkg.crossplane.io": false,
	} {
		if got := group.IsValid(); got != want {
			t.Errorf("%q: %t, want %t", group, got, want)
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
