// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package selection

import (
	"context"
	"slices"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

type object = map[string]any

func named(name string) object { return object{"name": name} }

func composition(name string, labels map[string]string) v1.Composition {
	var c v1.Composition
	c.Name, c.Labels, c.Spec.CompositeTypeRef = name, labels, v1.TypeReference{APIVersion: "example.org/v1", Kind: "App"}
	return c
}

// compositions is a client.Reader.
type compositions []v1.Composition

func (all compositions) Get(_ context.Context, key client.ObjectKey, obj client.Object, _ ...client.GetOption) error {
	i := slices.IndexFunc(all, func(c v1.Composition) bool { return c.Name == key.Name })
	if i < 0 {
		return apierrors.NewNotFound(schema.GroupResource{}, key.Name)
	}
	*obj.(*v1.Composition) = all[i]
	return nil
}

func (all compositions) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	list.(*v1.CompositionList).Items = all
	return nil
}

func TestFindComposition(t *testing.T) {
	other := composition("other-kind", nil)
	other.Spec.CompositeTypeRef.Kind = "Other"
	all := []v1.Composition{composition("b", map[string]string{"size": "big"}), composition("a", nil), other}
	cases := map[string]struct {
		reason     string
		fields     object
		definition v1.CompositeResourceDefinitionSpec
		want       string
		fails      bool
	}{
		"Enforced": {
			reason:     "The XRD's enforced Composition takes precedence.",
			fields:     object{"compositionRef": named("a")},
			definition: v1.CompositeResourceDefinitionSpec{EnforcedCompositionRef: &v1.CompositionReference{Name: "b"}},
			want:       "b",
		},
		"Own": {
			reason:     "The XR's reference overrides the default.",
			fields:     object{"compositionRef": named("b")},
			definition: v1.CompositeResourceDefinitionSpec{DefaultCompositionRef: &v1.CompositionReference{Name: "a"}},
			want:       "b",
		},
		"Default": {
			reason:     "Without a selector the default is taken.",
			definition: v1.CompositeResourceDefinitionSpec{DefaultCompositionRef: &v1.CompositionReference{Name: "b"}},
			want:       "b",
		},
		"SelectorBeforeDefault": {
			reason:     "A selector overrides the default.",
			fields:     object{"compositionSelector": object{"matchLabels": object{"size": "big"}}},
			definition: v1.CompositeResourceDefinitionSpec{DefaultCompositionRef: &v1.CompositionReference{Name: "a"}},
			want:       "b",
		},
		"Any":            {reason: "The first compatible Composition by name is selected.", want: "a"},
		"Missing":        {reason: "The referenced Composition must exist.", fields: object{"compositionRef": named("gone")}, fails: true},
		"OtherKind":      {reason: "It must compose this kind.", fields: object{"compositionRef": named("other-kind")}, fails: true},
		"NothingMatches": {reason: "A selector may match nothing.", fields: object{"compositionSelector": object{"matchLabels": object{"size": "huge"}}}, fails: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			d := &v1.CompositeResourceDefinition{Spec: tc.definition}
			got, err := findComposition(t.Context(), compositions(all), sample.App("x", tc.fields), d)
			if got != tc.want || (err != nil) != tc.fails {
				t.Errorf("%s Got %q, %v", tc.reason, got, err)
			}
		})
	}
}
