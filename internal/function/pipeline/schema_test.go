// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"context"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// recordingCRDs is a NameLister that records its reads. List panics.
type recordingCRDs struct {
	Reader

	read []string
}

func (*recordingCRDs) Names() ([]string, error) {
	return []string{"cats.other.org", "dogs.sub.example.org", "mice.example.org"}, nil
}

func (r *recordingCRDs) Get(_ context.Context, _, name string) (*unstructured.Unstructured, error) {
	r.read = append(r.read, name)
	spec := map[string]any{"group": schema.ParseGroupResource(name).Group, "names": map[string]any{"kind": "Mouse"}}
	return &unstructured.Unstructured{Object: map[string]any{"spec": spec}}, nil
}

func TestSearchCRDsReadsOneGroup(t *testing.T) {
	for kind, want := range map[string]string{"Mouse": "mice.example.org", "Unknown": ""} {
		crds := &recordingCRDs{}
		got, err := searchCRDs(t.Context(), crds, schema.GroupVersionKind{Group: "example.org", Kind: kind})
		if err != nil || got != want || !slices.Equal(crds.read, []string{"mice.example.org"}) {
			t.Errorf("%s: got %q, %v after reading %q, want %q", kind, got, err, crds.read, want)
		}
	}
}
