// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
)

func TestSelectorMatchesLabelsFromBeforeOrAfterAWrite(t *testing.T) {
	kind := schema.GroupVersionKind{Version: "v1", Kind: "ConfigMap"}
	withLabels := func(keys ...string) *unstructured.Unstructured {
		labels := map[string]string{}
		for _, key := range keys {
			labels[key] = "true"
		}
		u := &unstructured.Unstructured{}
		u.SetGroupVersionKind(kind)
		u.SetLabels(labels)
		return u
	}
	selectors := []dependency.Reference{{GVK: kind, Labels: map[string]string{"a": "true", "b": "true"}}}
	for name, tc := range map[string]struct {
		desired, stored *unstructured.Unstructured
		want            bool
	}{
		"created":                  {withLabels("a", "b"), nil, true},
		"leaves the selection":     {withLabels(), withLabels("a", "b"), true},
		"label of another manager": {withLabels("a"), withLabels("b"), true},
		"missing label":            {withLabels("a"), withLabels("a"), false},
	} {
		if got := len(selecting(selectors, tc.desired, tc.stored)) > 0; got != tc.want {
			t.Errorf("%s: the selector matches: %t, want %t", name, got, tc.want)
		}
	}
}
