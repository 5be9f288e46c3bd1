// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package install

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
)

func TestServiceMonitorSelectsService(t *testing.T) {
	monitor := *find[unstructured.Unstructured](t, "prometheus", "ServiceMonitor")
	service := find[corev1.Service](t, "default", "Service")
	if monitor.GetNamespace() != service.Namespace {
		t.Errorf("the ServiceMonitor looks in namespace %q, the Service is in %q", monitor.GetNamespace(), service.Namespace)
	}
	matchLabels, _, err := unstructured.NestedStringMap(monitor.Object, "spec", "selector", "matchLabels")
	if err != nil {
		t.Fatal(err)
	}
	if selector := labels.SelectorFromSet(matchLabels); selector.Empty() || !selector.Matches(labels.Set(service.Labels)) {
		t.Errorf("selector %q does not select a Service with labels %v", selector, service.Labels)
	}
	endpoints, _, err := unstructured.NestedSlice(monitor.Object, "spec", "endpoints")
	if err != nil {
		t.Fatal(err)
	}
	if len(endpoints) != 1 || endpoints[0].(map[string]any)["port"] != service.Spec.Ports[0].Name {
		t.Errorf("endpoints %v, want one at port %q", endpoints, service.Spec.Ports[0].Name)
	}
}

// Grafana's sidecar loads every key that ends in .json.
func TestDashboardIsInItsConfigMap(t *testing.T) {
	dashboard := find[corev1.ConfigMap](t, "prometheus", "ConfigMap").Data["crosswatch.json"]
	if !json.Valid([]byte(dashboard)) {
		t.Errorf("crosswatch.json is not JSON: %.200s", dashboard)
	}
}

func TestRBACManagerIsIsolatedAndScraped(t *testing.T) {
	objects := map[string]map[string]any{}
	for _, object := range slices.Concat(render(t, "default"), render(t, "prometheus")) {
		if strings.HasPrefix(object.GetName(), "crosswatch-rbac-manager") && object.GetNamespace() == namespace {
			objects[object.GetKind()] = object.Object
		}
	}
	labelsAt := func(field string) labels.Set {
		path := strings.Split(field, ".")
		set, _, _ := unstructured.NestedStringMap(objects[path[0]], path[1:]...)
		return set
	}
	for from, to := range map[string]string{
		"NetworkPolicy.spec.podSelector.matchLabels": "Deployment.spec.template.metadata.labels",
		"Service.spec.selector":                      "Deployment.spec.template.metadata.labels",
		"ServiceMonitor.spec.selector.matchLabels":   "Service.metadata.labels",
	} {
		if selector := labelsAt(from).AsSelector(); selector.Empty() || !selector.Matches(labelsAt(to)) {
			t.Errorf("%s is %q, which does not select %s", from, selector, to)
		}
	}
}
