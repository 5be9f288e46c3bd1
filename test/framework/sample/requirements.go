// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package sample

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
)

// ConfigMap returns a ConfigMap without data.
func ConfigMap(namespace, name string, labels map[string]string) *unstructured.Unstructured {
	obj := Object("v1", "ConfigMap", namespace, name)
	obj.SetLabels(labels)
	return obj
}

// Object returns an object with resource version 42.
func Object(apiVersion, kind, namespace, name string) *unstructured.Unstructured {
	obj := &unstructured.Unstructured{}
	obj.SetAPIVersion(apiVersion)
	obj.SetKind(kind)
	obj.SetNamespace(namespace)
	obj.SetName(name)
	obj.SetResourceVersion("42")
	return obj
}

// ByName selects one ConfigMap.
func ByName(namespace, name string) *fnv1.ResourceSelector {
	return &fnv1.ResourceSelector{ApiVersion: "v1", Kind: "ConfigMap", Namespace: &namespace, Match: &fnv1.ResourceSelector_MatchName{MatchName: name}}
}

// ByLabels selects ConfigMaps in all namespaces.
func ByLabels(labels map[string]string) *fnv1.ResourceSelector {
	return &fnv1.ResourceSelector{ApiVersion: "v1", Kind: "ConfigMap", Match: &fnv1.ResourceSelector_MatchLabels{MatchLabels: &fnv1.MatchLabels{Labels: labels}}}
}

// Resources returns requirements with the selectors.
func Resources(selectors map[string]*fnv1.ResourceSelector) *fnv1.Requirements {
	return &fnv1.Requirements{Resources: selectors}
}
