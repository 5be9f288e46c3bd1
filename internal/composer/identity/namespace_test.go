// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"cmp"
	"testing"

	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// The pipeline desires the Secret "admin" in a fixed namespace, and repeats its observed name unless
// it has a fixed one. The first object has that resource name.
func TestFindImpostorsOfAPipelineThatRepeatsNames(t *testing.T) {
	t.Parallel()
	observe := func(resourceName, kind, namespace string) *model.Observation {
		obj := &unstructured.Unstructured{Object: object{"apiVersion": "v1", "kind": kind, "metadata": object{"namespace": namespace, "name": "chosen"}}}
		obj.SetAnnotations(map[string]string{v1.AnnotationCompositionResourceName: resourceName})
		readable, err := structpb.NewStruct(obj.Object)
		must(t, err)
		return &model.Observation{Name: resourceName, Ref: model.ReferenceTo(obj), Object: obj, Converted: readable}
	}
	for name, tc := range map[string]struct {
		kind, namespace, fixedName string
		// recorded is the resource name that the XR's records list in the tenant's namespace.
		recorded                 string
		targetIsComposed, wanted bool
	}{
		"AnotherNamespace":       {kind: "ConfigMap", namespace: "vault", recorded: "app", wanted: true},
		"NoRecords":              {kind: "ConfigMap", namespace: "vault", wanted: true},
		"FormerNamespace":        {kind: "ConfigMap", namespace: "vault", recorded: "admin", wanted: true},
		"AnotherResourceOfTheXR": {kind: "Secret", namespace: "vault", recorded: "app", targetIsComposed: true, wanted: true},
		"NoNamespace":            {kind: "ConfigMap", recorded: "app", wanted: true},
		"AnotherKind":            {kind: "ConfigMap", namespace: "tenant", recorded: "app", wanted: true},
		"FixedName":              {kind: "ConfigMap", namespace: "vault", fixedName: "chosen", recorded: "admin"},
		"RecordedChangeOfKind":   {kind: "ConfigMap", namespace: "tenant", recorded: "admin"},
		"FailedStatusWrite":      {kind: "Secret", namespace: "tenant", recorded: "app"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			status := object{}
			if tc.recorded != "" {
				xr.SetRecords(status, xr.Records{Namespaces: []string{xr.NamespaceRecord(tc.recorded, "tenant")}})
			}
			state := &model.State{
				XR:       xr.New(&unstructured.Unstructured{Object: object{"metadata": object{"name": "db", "uid": "uid"}, "status": status}}, true),
				Scope:    v1.ScopeLegacyCluster,
				Composed: []*model.Observation{observe("admin", tc.kind, "tenant")},
			}
			if tc.targetIsComposed {
				state.Composed = append(state.Composed, observe("backup", "Secret", "vault"))
			}
			run := func(observed *fnv1.State) (*fnv1.State, error) {
				objectName := cmp.Or(tc.fixedName, identifyingFields(observed.GetResources()["admin"]).GetName())
				secret, err := structpb.NewStruct(object{"apiVersion": "v1", "kind": "Secret", "metadata": object{"namespace": tc.namespace, "name": objectName}})
				return &fnv1.State{Resources: map[string]*fnv1.Resource{"admin": {Resource: secret}}}, err
			}

			naming := NewNaming(state, nil)
			var desired *fnv1.State
			for done := false; !done; {
				observed, err := naming.Observed()
				must(t, err)
				desired, err = run(observed)
				done, err = naming.Accept(desired, err)
				must(t, err)
			}
			must(t, naming.FindImpostors(desired, run))
			if found := state.Impostors["admin"] != nil; found != tc.wanted {
				t.Errorf("found an impostor: %t, want %t", found, tc.wanted)
			}
		})
	}
}
