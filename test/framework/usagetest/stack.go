// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package usagetest

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// Stack is an XR that composes the ConfigMaps a and b, and a Usage of a.
type Stack struct{ XR, A, B, Usage *unstructured.Unstructured }

// StackResources returns the field spec.resources of a Stack whose Usage has the value by in spec.by.
func StackResources(by string) string {
	return fmt.Sprintf(`resources: {
  a: {apiVersion: v1, kind: ConfigMap, metadata: {labels: {role: a}}},
  b: {apiVersion: v1, kind: ConfigMap, metadata: {labels: {role: b}}},
  usage: {apiVersion: protection.crossplane.io/v1beta1, kind: Usage, spec: {replayDeletion: true, of: %s, by: %s}}}`, Sibling("a"), by)
}

// Sibling returns a value for spec.of or spec.by that selects a ConfigMap of the same Stack.
func Sibling(role string) string {
	return Selector(ConfigMapKind, "matchControllerRef: true, matchLabels: {role: "+role+"}")
}

// XRSpec returns the spec field of an XR that has the Composition and the resources field.
func XRSpec(composition, resources string) string {
	return fmt.Sprintf("spec: {crossplane: {compositionRef: {name: %s}}, %s}", composition, resources)
}

// AddStack creates an XR named "xr" and waits until it and its Usage are Ready. The Composition must
// call Echo. The XR is deleted when the test ends.
func (f Fixture) AddStack(kind schema.GroupVersionKind, composition, resources string) Stack {
	f.T.Helper()
	s := Stack{f.Build(kind, "xr", XRSpec(composition, resources)), f.Object(ConfigMapKind, "a"), f.Object(ConfigMapKind, "b"), f.Object(Kind, "usage")}
	f.Create(s.XR)
	f.WaitAvailable(s.Usage, s.XR)
	f.WaitUID(s.B)
	return s
}

// Echo composes the objects in the XR's spec.resources, named after their keys.
func Echo(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	respond.TTL(rsp, 0) // no expiry can hide a missed event
	resources, _, _ := unstructured.NestedMap(respond.Observed(req), "spec", "resources")
	namespace, _, _ := unstructured.NestedString(respond.Observed(req), "spec", "claimRef", "namespace")
	for name, resource := range resources {
		obj := unstructured.Unstructured{Object: resource.(map[string]any)}
		obj.SetName(name)
		obj.SetNamespace(namespace)
		respond.Desire(rsp, name, obj.Object, fnv1.Ready_READY_TRUE)
	}
	value, _, _ := unstructured.NestedString(respond.Observed(req), "spec", "value")
	respond.Status(rsp, map[string]any{"value": value})
	return rsp, nil
}
