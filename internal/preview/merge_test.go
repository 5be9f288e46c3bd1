// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func TestMergeManifestRemovesOnlyAppliedFields(t *testing.T) {
	const removed = `{kind: ConfigMap, metadata: {labels: {other: x}}, data: {other: x, new: x}}`
	for name, tc := range map[string]struct{ metadata, want string }{
		"client-side apply": {`annotations: {kubectl.kubernetes.io/last-applied-configuration:
  '{"kind":"ConfigMap","metadata":{"labels":{"old":"x"}},"data":{"old":"x"}}'}`, removed},
		"server-side apply": {`managedFields: [{manager: flux, operation: Apply,
  fieldsV1: {"f:data": {"f:old": {}}, "f:metadata": {"f:labels": {"f:old": {}}}}}]`, removed},
		"never applied": {`uid: a`, `{kind: ConfigMap, metadata: {labels: {old: x, other: x}}, data: {old: x, other: x, new: x}}`},
	} {
		t.Run(name, func(t *testing.T) {
			live := parse(t, `{kind: ConfigMap, data: {old: x, other: x}, metadata: {labels: {old: x, other: x}, `+tc.metadata+`}}`)
			got, err := mergeManifest(parse(t, `{kind: ConfigMap, metadata: {}, data: {new: x}}`), live)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(parse(t, tc.want).Object, editable(got)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestMergeManifestKeepsTheOperatorsFields(t *testing.T) {
	live := parse(t, `{kind: App, spec: {crossplane: {compositionUpdatePolicy: Manual, resourceRefs: [{name: a}]}}, metadata: {
  managedFields: [{manager: flux, operation: Apply, fieldsV1: {"f:spec": {"f:crossplane": {"f:compositionUpdatePolicy": {}}}}}]}}`)
	got, err := mergeManifest(parse(t, `{kind: App, metadata: {}, spec: {}}`), live)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(parse(t, `{crossplane: {resourceRefs: [{name: a}]}}`).Object, got.Object["spec"]); diff != "" {
		t.Error(diff)
	}
}

func parse(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	obj := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), &obj.Object); err != nil {
		t.Fatal(err)
	}
	return obj
}
