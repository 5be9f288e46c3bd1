// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/plugin/localapi"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// A localWrite is described in testdata/local-writes.yaml.
type localWrite struct {
	Edit        json.RawMessage `json:"edit"`
	Subresource string          `json:"subresource"`
	Create      bool            `json:"create"`
	Rejected    bool            `json:"rejected"`
}

func TestLocalWritesEqualDryRuns(t *testing.T) {
	env := framework.New(t)
	var cases struct {
		CRD      *unstructured.Unstructured `json:"crd"`
		Restrict json.RawMessage            `json:"restrict"`
		Objects  []struct {
			Applied *unstructured.Unstructured `json:"applied"`
			Other   json.RawMessage            `json:"other"`
			Writes  map[string]localWrite      `json:"writes"`
		} `json:"objects"`
	}
	data, err := os.ReadFile("testdata/local-writes.yaml")
	env.Must(err)
	env.Must(yaml.Unmarshal(data, &cases))
	env.Create(cases.CRD)
	ctx := t.Context()
	cfg := env.Cluster.Plane.AdminConfig()
	cfg.WarningHandler = rest.NoWarnings{}
	objects := dynamic.NewForConfigOrDie(cfg)
	disco := discovery.NewDiscoveryClientForConfigOrDie(cfg)
	local := localapi.New(objects, disco)
	dryRun := []string{metav1.DryRunAll}

	for i, o := range cases.Objects {
		var kind store.Kind
		env.Eventually("the kind", framework.Succeeds(func() (err error) {
			kind, err = store.Resolve(ctx, disco, o.Applied.GroupVersionKind())
			return err
		}))
		server := objects.Resource(kind.Resource).Namespace(env.Namespace)
		o.Applied.SetNamespace(env.Namespace)
		o.Applied.SetName("stored")
		stored, err := server.Apply(ctx, "stored", o.Applied, metav1.ApplyOptions{FieldManager: "xr"})
		env.Must(err)
		if o.Other != nil {
			stored, err = server.Patch(ctx, "stored", types.MergePatchType, o.Other, metav1.PatchOptions{FieldManager: "other"})
			env.Must(err)
		}
		if i == 0 {
			env.Must(env.Client.Patch(ctx, cases.CRD, client.RawPatch(types.JSONPatchType, cases.Restrict)))
			env.Eventually("the stricter schema", func() (bool, string) {
				_, err := server.Create(ctx, o.Applied, metav1.CreateOptions{DryRun: dryRun})
				return apierrors.IsInvalid(err), fmt.Sprint(err)
			})
		}
		for name, w := range o.Writes {
			t.Run(kind.GVK.Kind+"/"+name, func(t *testing.T) {
				if w.Subresource != "" && !w.Rejected && i == 0 && env.IsOlderThan("1.33") {
					t.Skip("before Kubernetes 1.33, a CEL rule that the stored spec breaks also rejects an update of the status")
				}
				live := stored
				desired := mergePatched(t, o.Applied, w.Edit)
				if w.Create {
					live = nil
					desired.SetName("new")
				}
				options := metav1.ApplyOptions{FieldManager: "xr", Force: true, DryRun: dryRun}
				want := responseOf(server.Apply(ctx, desired.GetName(), desired, options, strings.Fields(w.Subresource)...))
				if want.Rejected != w.Rejected {
					t.Errorf("the API server responded with %+v", want)
				}
				want.compare(t, "apply", responseOf(local.Apply(ctx, kind, live, desired, "xr", w.Subresource)))
				if w.Subresource != "" {
					return
				}
				if w.Create {
					want = responseOf(server.Create(ctx, desired, metav1.CreateOptions{DryRun: dryRun, FieldValidation: metav1.FieldValidationStrict}))
				} else {
					// As with a manifest, the lists lose their defaults.
					manifest, err := o.Applied.MarshalJSON()
					framework.Must(t, err)
					desired = mergePatched(t, mergePatched(t, stored, manifest), w.Edit)
					want = responseOf(server.Update(ctx, desired, metav1.UpdateOptions{DryRun: dryRun, FieldValidation: metav1.FieldValidationStrict}))
				}
				want.compare(t, "update", responseOf(local.Update(ctx, kind, live, desired)))
			})
		}
	}
}

func mergePatched(t *testing.T, obj *unstructured.Unstructured, patch []byte) *unstructured.Unstructured {
	t.Helper()
	data, err := obj.MarshalJSON()
	framework.Must(t, err)
	data, err = jsonpatch.MergePatch(data, patch)
	framework.Must(t, err)
	result := &unstructured.Unstructured{}
	framework.Must(t, result.UnmarshalJSON(data))
	return result
}

type writeResponse struct {
	Object   map[string]any
	Rejected bool
	Reason   metav1.StatusReason
	message  string
}

func responseOf(obj *unstructured.Unstructured, err error) writeResponse {
	if err != nil {
		return writeResponse{Rejected: true, Reason: apierrors.ReasonForError(err), message: err.Error()}
	}
	for _, field := range []string{"uid", "creationTimestamp", "generation", "managedFields"} {
		unstructured.RemoveNestedField(obj.Object, "metadata", field)
	}
	return writeResponse{Object: obj.Object}
}

func (r writeResponse) compare(t *testing.T, verb string, local writeResponse) {
	t.Helper()
	if diff := cmp.Diff(r, local, cmpopts.IgnoreUnexported(r)); diff != "" {
		t.Errorf("%s (-dry run %s +local %s):\n%s", verb, r.message, local.message, diff)
	}
}
