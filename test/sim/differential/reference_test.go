// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package differential

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"

	"google.golang.org/protobuf/proto"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// maxIterations bounds the reference engine's loops.
const maxIterations = 6

// reference is a composition engine without optimizations. It keeps no state between checkpoints.
// It is the only writer in its namespace while it runs, so a list plus the responses to its own
// writes is the live state.
type reference struct{ namespace }

// converge reconciles the XR until a reconcile changes nothing, and returns the result.
func converge(ctx context.Context, n namespace) (snapshot, error) {
	var err error
	if n.objects, err = n.list(ctx); err != nil {
		return nil, err
	}
	for range maxIterations {
		before := maps.Clone(n.objects)
		if err := (reference{n}).reconcile(ctx); err != nil {
			return nil, err
		}
		if maps.EqualFunc(before, n.objects, sameContent) {
			return n.objects, nil
		}
	}
	return nil, errors.New("the objects keep changing")
}

// sameContent does not use the resource version, because applying a value that the API server
// normalizes can update a timestamp in managedFields every time.
func sameContent(a, b *object) bool {
	for _, path := range []string{"data", "binaryData", "spec", "status", "metadata.labels"} {
		if toJSON(get[any](a.Object, path)) != toJSON(get[any](b.Object, path)) {
			return false
		}
	}
	return true
}

func (r reference) reconcile(ctx context.Context) error {
	xr := r.objects[xrName]
	observed := &fnv1.State{Composite: toResource(xr), Resources: map[string]*fnv1.Resource{}}
	for key, obj := range r.objects {
		if obj.GetAnnotations()[resourceNameAnnotation] != "" {
			observed.Resources[key] = toResource(obj)
		}
	}
	input := respond.Struct(stepInput(get[string](xr.Object, "spec.crossplane.compositionRef.name")))
	var rsp *fnv1.RunFunctionResponse
	for _, step := range pipeline {
		req := &fnv1.RunFunctionRequest{Observed: observed, Input: input, Desired: rsp.GetDesired(), Context: rsp.GetContext()}
		var err error
		if rsp, err = r.runStep(step.handler, req); err != nil {
			return fmt.Errorf("step %q: %w", step.name, err)
		}
	}

	desired := rsp.GetDesired().GetResources()
	for key := range observed.GetResources() {
		if desired[key] == nil {
			if err := r.delete(ctx, key); err != nil {
				return err
			}
		}
	}
	var refs []any
	synced, ready := "True", "True"
	for _, key := range sortedKeys(desired) {
		obj := renderComposed(xr, key, desired[key])
		refs = append(refs, map[string]any{"apiVersion": obj.GetAPIVersion(), "kind": obj.GetKind(), "name": obj.GetName()})
		if err := r.applyDesired(ctx, key, obj); apierrors.IsInvalid(err) {
			synced = "False" // Drift can add a field that is incompatible with the desired ones.
		} else if err != nil {
			return fmt.Errorf("cannot apply resource %q: %w", key, err)
		}
		if desired[key].GetReady() != fnv1.Ready_READY_TRUE {
			ready = "False"
		}
	}
	if err := r.applyDesired(ctx, xrName, withIdentity(rsp.GetDesired().GetComposite().GetResource().AsMap(), xr)); err != nil {
		return fmt.Errorf("cannot apply the XR's status: %w", err)
	}
	// Only the comparison reads references and conditions, so they are not persisted.
	set(r.objects[xrName].Object, "spec.crossplane.resourceRefs", refs)
	set(r.objects[xrName].Object, "status.conditions", []any{
		map[string]any{"type": "Synced", "status": synced},
		map[string]any{"type": "Ready", "status": ready, "observedGeneration": xr.GetGeneration()},
	})
	return nil
}

// runStep calls a function, first without required resources, until its requirements are stable.
func (r reference) runStep(function functions.Handler, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	var previous *fnv1.Requirements
	for range maxIterations {
		rsp, err := function(req)
		if err != nil || proto.Equal(rsp.GetRequirements(), previous) {
			return rsp, err
		}
		previous = rsp.GetRequirements()
		req.Context, req.RequiredResources = rsp.GetContext(), map[string]*fnv1.Resources{}
		for name, selector := range previous.GetResources() {
			req.RequiredResources[name] = r.selectResources(selector)
		}
	}
	return nil, errors.New("the requirements keep changing")
}

func (r reference) selectResources(selector *fnv1.ResourceSelector) *fnv1.Resources {
	found := &fnv1.Resources{}
	name, byLabel := selector.GetMatchName(), labels.SelectorFromSet(selector.GetMatchLabels().GetLabels())
	for _, key := range sortedKeys(r.objects) {
		obj := r.objects[key]
		if obj.GetKind() == selector.GetKind() && (name == "" || name == obj.GetName()) && byLabel.Matches(labels.Set(obj.GetLabels())) {
			found.Items = append(found.Items, toResource(obj))
		}
	}
	return found
}

func toResource(obj *object) *fnv1.Resource {
	return &fnv1.Resource{Resource: respond.Struct(obj.Object)}
}

func renderComposed(xr *object, key string, desired *fnv1.Resource) *object {
	obj := &object{Object: desired.GetResource().AsMap()}
	obj.SetNamespace(xr.GetNamespace())
	if obj.GetName() == "" {
		obj.SetGenerateName(xrName + "-")
		obj.SetName(xrName + "-000000000000")
	}
	obj.SetLabels(labels.Merge(obj.GetLabels(), labels.Set{"crossplane.io/composite": xrName}))
	obj.SetAnnotations(map[string]string{resourceNameAnnotation: key})
	obj.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(xr, xr.GroupVersionKind())})
	return obj
}

// applyDesired applies obj. When server-side apply removes the last entry of a map or list, it
// leaves a null, which a CRD's schema rejects. Such fields are emptied with a patch first.
func (r reference) applyDesired(ctx context.Context, key string, obj *object) error {
	const manager = composedManagerPrefix + "reference"
	err := r.apply(ctx, obj, manager)
	if status, ok := errors.AsType[*apierrors.StatusError](err); ok && apierrors.IsInvalid(err) {
		for _, cause := range status.Status().Details.Causes {
			if !strings.Contains(cause.Message, `"null"`) {
				continue
			}
			var empty any = map[string]any{}
			if get[[]any](r.objects[key].Object, cause.Field) != nil {
				empty = []any{}
			}
			if err := r.setField(ctx, key, cause.Field, empty, false); err != nil {
				return err
			}
		}
		err = r.apply(ctx, obj, manager)
	}
	if err == nil {
		r.objects[key] = obj
	}
	return err
}
