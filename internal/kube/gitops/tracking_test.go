// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package gitops

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func TestManifestGetsOnlyTheKeysOfItsTool(t *testing.T) {
	parse := func(metadata string) *unstructured.Unstructured {
		obj := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte("metadata: {"+metadata+"}"), &obj.Object); err != nil {
			t.Fatal(err)
		}
		return obj
	}
	const (
		flux     = "kustomize.toolkit.fluxcd.io/name: shop"
		id       = `annotations: {argocd.argoproj.io/tracking-id: "shop:/ConfigMap:a/b"},`
		instance = "labels: {app.kubernetes.io/instance: shop},"
		helm     = "labels: {app.kubernetes.io/managed-by: Helm}, annotations: {meta.helm.sh/release-name: shop}"
	)
	for name, tc := range map[string]struct{ live, manifest, want string }{
		"Flux":                 {"labels: {old: a, " + flux + "}", "labels: {invalid: 1}", "labels: {invalid: 1, " + flux + "}"},
		"Helm":                 {helm, "labels: null", helm},
		"annotation and label": {id + instance, "", id + instance},
		"label":                {instance + "managedFields: [{manager: argocd-controller}]", "", instance},
		"label from Git":       {id + "labels: {app.kubernetes.io/instance: other}", "", id},
		"option from Git":      {"annotations: {argocd.argoproj.io/sync-options: Prune=false}", "", ""},
		"no tool":              {instance, "", ""},
	} {
		got := parse(tc.manifest)
		AddTrackingKeys(got, parse(tc.live))
		if diff := cmp.Diff(parse(tc.want), got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
