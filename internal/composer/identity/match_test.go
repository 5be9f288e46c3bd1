// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"context"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

type object = map[string]any

// functions is a pipeline.Caller for in-process functions.
type functions map[string]func(*fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse

func (f functions) Call(_ context.Context, name string, req *pipeline.Request) (*pipeline.Response, error) {
	message, err := req.Decode()
	if err != nil {
		return nil, err
	}
	encoded, err := proto.Marshal(f[name](message))
	if err != nil {
		return nil, err
	}
	return pipeline.NewResponse(encoded)
}

// manifests is a pipeline.Fetcher for objects of one kind, by name.
type manifests map[string]*unstructured.Unstructured

func (m manifests) Require(context.Context, dependency.Requirement) (pipeline.Reader, error) {
	return m, nil
}

func (m manifests) Get(_ context.Context, _, name string) (*unstructured.Unstructured, error) {
	return m[name], nil
}

func (m manifests) List(context.Context, string, map[string]string) ([]*unstructured.Unstructured, error) {
	return nil, errors.ErrUnsupported
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestMatchOfTwoStepPipeline(t *testing.T) {
	resource := func(o object) *fnv1.Resource {
		s, err := structpb.NewStruct(o)
		must(t, err)
		return &fnv1.Resource{Resource: s}
	}
	caller := functions{
		// The first step requires the ConfigMap that the XR names.
		"database": func(req *fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
			name, _, _ := unstructured.NestedString(req.GetObserved().GetComposite().GetResource().AsMap(), "spec", "class")
			resp := &fnv1.RunFunctionResponse{Requirements: &fnv1.Requirements{Resources: map[string]*fnv1.ResourceSelector{
				"class": {ApiVersion: "v1", Kind: "ConfigMap", Match: &fnv1.ResourceSelector_MatchName{MatchName: name}},
			}}}
			for _, class := range req.GetRequiredResources()["class"].GetItems() {
				resp.Desired = &fnv1.State{Resources: map[string]*fnv1.Resource{
					"db": resource(object{"apiVersion": "example.org/v1", "kind": "Database", "spec": class.GetResource().AsMap()["data"]}),
				}}
			}
			return resp
		},
		// The second step copies a bootstrap requirement to the XR's status.
		"status": func(req *fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
			defaults := req.GetRequiredResources()["defaults"].GetItems()[0].GetResource().AsMap()
			req.Desired.Composite = resource(object{"status": defaults["data"]})
			return &fnv1.RunFunctionResponse{Desired: req.GetDesired()}
		},
	}
	steps := []v1.PipelineStep{
		{Step: "first", FunctionRef: v1.FunctionReference{Name: "database"}},
		{Step: "second", FunctionRef: v1.FunctionReference{Name: "status"}, Requirements: &v1.FunctionRequirements{
			RequiredResources: []v1.RequiredResourceSelector{
				{RequirementName: "defaults", APIVersion: "v1", Kind: "ConfigMap", Name: new("defaults")},
			},
		}},
	}
	fetcher := manifests{
		"large":    {Object: object{"metadata": object{"name": "large"}, "data": object{"size": "100Gi"}}},
		"defaults": {Object: object{"metadata": object{"name": "defaults"}, "data": object{"region": "eu"}}},
	}
	obsolete := &model.Observation{
		Name:   "cache",
		Ref:    dependency.Reference{GVK: schema.FromAPIVersionAndKind("example.org/v1", "Cache"), Namespace: "team", Name: "old"},
		Object: &unstructured.Unstructured{},
	}
	state := &model.State{Scope: v1.ScopeNamespaced, Composed: []*model.Observation{obsolete}, XR: xr.New(&unstructured.Unstructured{Object: object{
		"apiVersion": "example.org/v1", "kind": "App",
		"metadata": object{"namespace": "team", "name": "shop", "uid": "uid"},
		"spec":     object{"class": "large"},
	}}, false)}
	must(t, state.SetController(obsolete.Object))

	observed, err := observedState(state, byAnyName(state))
	must(t, err)
	out, err := pipeline.Run(t.Context(), pipeline.Evaluator{Caller: caller}, steps, observed, fetcher)
	must(t, err)
	draft, err := Render(state, out)
	must(t, err)
	must(t, Finish(draft))
	match := MatchOf(draft, *state)

	if len(match.Apply) != 1 || len(out.Requirements) != 2 {
		t.Fatalf("got %d resources and %d requirements, want 1 and 2", len(match.Apply), len(out.Requirements))
	}
	db, name := match.Apply[0].Object, xr.ComposedName("uid", "db", "shop-")
	for subject, diff := range map[string]string{
		"name":       cmp.Diff("team/"+name, db.GetNamespace()+"/"+db.GetName()),
		"spec":       cmp.Diff(object{"size": "100Gi"}, db.Object["spec"]),
		"controlled": cmp.Diff(true, state.Controls(db)),
		"deletions":  cmp.Diff([]*model.Observation{obsolete}, match.Delete),
		"status":     cmp.Diff(model.Status{Fields: object{"region": "eu"}}, draft.Status),
		"references": cmp.Diff([]xr.Ref{
			{APIVersion: "example.org/v1", Kind: "Cache", Name: "old"},
			{APIVersion: "example.org/v1", Kind: "Database", Name: name},
		}, match.Refs),
	} {
		if diff != "" {
			t.Errorf("%s (-want +got):\n%s", subject, diff)
		}
	}
}
