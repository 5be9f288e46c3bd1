// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package admission

import (
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// An invalid object created while the webhook was down can be updated, fixed and deleted. Once it
// is valid, invalid updates are denied.
func TestInvalidObjectCanBeUpdatedAndFixed(t *testing.T) {
	invalid := &v1alpha1.WatchPolicy{Spec: v1alpha1.WatchPolicySpec{
		Kinds: []v1alpha1.KindSelector{{Group: "example.org", Kind: "Wheel"}}, Store: v1alpha1.StoreFull, Retain: []string{"spec"},
	}}
	invalid.Name = "wrong"
	create(t, invalid)
	startOperator(t).waitForWebhooks()

	options := []client.UpdateOption{client.DryRunAll}
	update := func(change func(*v1alpha1.WatchPolicySpec)) error {
		for {
			p := &v1alpha1.WatchPolicy{}
			framework.Must(t, cluster.Admin.Get(t.Context(), client.ObjectKeyFromObject(invalid), p))
			change(&p.Spec)
			if err := cluster.Admin.Update(t.Context(), p, options...); !apierrors.IsConflict(err) {
				return err
			}
		}
	}
	if err := update(func(s *v1alpha1.WatchPolicySpec) { s.Kinds[0].Kind = "Tyre" }); err != nil {
		t.Errorf("an unrelated update was denied: %v", err)
	}
	framework.Must(t, cluster.Admin.Delete(t.Context(), invalid.DeepCopy(), client.DryRunAll))
	options = nil
	if err := update(func(s *v1alpha1.WatchPolicySpec) { s.Store = v1alpha1.StoreProjected }); err != nil {
		t.Errorf("the fix was denied: %v", err)
	}
	if err := update(func(s *v1alpha1.WatchPolicySpec) { s.Ignore = []string{"status["} }); err == nil || !strings.Contains(err.Error(), "status[") {
		t.Errorf("got error %v, want the invalid update to be denied", err)
	}
}

// An XRD that bypassed admission and redefines a reserved field is established, and its condition
// names the field.
func TestUnvalidatedXRDReportsReservedField(t *testing.T) {
	xrd := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "apiextensions.crossplane.io/v2", "kind": "CompositeResourceDefinition", "metadata": map[string]any{"name": "olds.shop.example.org"},
		"spec": map[string]any{
			"group": "shop.example.org", "scope": "Namespaced", "names": map[string]any{"kind": "Old", "plural": "olds"},
			"versions": []any{map[string]any{"name": "v1", "served": true, "referenceable": true, "schema": map[string]any{"openAPIV3Schema": map[string]any{
				"type": "object", "properties": map[string]any{"spec": map[string]any{"type": "object", "properties": map[string]any{"crossplane": map[string]any{"type": "string"}}}},
			}}}},
		},
	}}
	create(t, xrd)
	startOperator(t)
	framework.Eventually(t, "the XRD to be established and report the reserved field", func() (bool, string) {
		framework.Must(t, cluster.Admin.Get(t.Context(), client.ObjectKeyFromObject(xrd), xrd))
		conditions, _, _ := unstructured.NestedSlice(xrd.Object, "status", "conditions")
		for _, c := range conditions {
			c := c.(map[string]any)
			message, _ := c["message"].(string)
			if c["type"] == "Established" && c["status"] == "True" && strings.Contains(message, "spec.crossplane") {
				return true, ""
			}
		}
		return false, ""
	})
	remove(t, xrd) // finalizing the XRD needs an operator
}
