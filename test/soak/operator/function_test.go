// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build soak

package operator

import (
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/soak"
)

// longTTL keeps responses from expiring during a test.
const longTTL = 24 * time.Hour

// digestFunction is the composition function of both XR kinds. It computes the digest of an XR's
// required objects and writes it to the status or, for SilentKind, to digests.
type digestFunction struct {
	digests sync.Map // by XR UID
}

func (f *digestFunction) handle(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	respond.TTL(rsp, longTTL)
	respond.Ready(rsp, fnv1.Ready_READY_TRUE)
	xr := &unstructured.Unstructured{Object: respond.Observed(req)}
	desireAnchor(req, rsp, xr)
	plan, complete := soak.PlanOf(xr), true
	if extra, err := extraRequirement(req.GetInput().AsMap()); err != nil {
		return nil, err
	} else if extra != nil {
		plan.Requires = append(plan.Requires, *extra)
	}
	digest, err := plan.Digest(func(ref dependency.Reference) ([]*unstructured.Unstructured, error) {
		found, resolved := require(req, rsp, ref)
		complete = complete && resolved
		return found, nil
	})
	if err != nil || !complete {
		return rsp, err
	}
	for i, name := range composedOf(xr, plan) {
		composed := soak.NewObject(soak.ComposedKind, xr.GetNamespace(), name, nil, digest, "")
		respond.Desire(rsp, fmt.Sprint("composed-", i), composed.Object, fnv1.Ready_READY_TRUE)
	}
	if xr.GetKind() == soak.SilentKind {
		f.digests.Store(xr.GetUID(), digest)
	} else {
		respond.Status(rsp, map[string]any{"digest": digest})
	}
	return rsp, nil
}

// input is the function's input in the Composition.
type input struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	// Also is required by every XR in addition to its plan.
	Also *soak.Selector `json:"also,omitempty"`
}

func extraRequirement(value map[string]any) (*soak.Selector, error) {
	in := input{}
	err := runtime.DefaultUnstructuredConverter.FromUnstructured(value, &in)
	return in.Also, err
}

// require adds a requirement to the response, and returns its objects if the request has them.
func require(req *fnv1.RunFunctionRequest, rsp *fnv1.RunFunctionResponse, ref dependency.Reference) (found []*unstructured.Unstructured, resolved bool) {
	name := fmt.Sprintf("%s %s/%s %v", ref.GVK.Kind, ref.Namespace, ref.Name, ref.Labels)
	respond.Require(rsp, name, respond.Selector{
		APIVersion: ref.GVK.GroupVersion().String(), Kind: ref.GVK.Kind, Namespace: ref.Namespace, Name: ref.Name, Labels: ref.Labels,
	})
	objects, resolved := respond.Required(req, name)
	for _, o := range objects {
		found = append(found, &unstructured.Unstructured{Object: o})
	}
	soak.Sort(found)
	return found, resolved
}

// composedOf returns the names of an XR's composed resources. They include the UID, because those
// of a deleted XR with the same name may still await garbage collection.
func composedOf(xr *unstructured.Unstructured, p soak.Plan) []string {
	var out []string
	for i := range p.Composes {
		out = append(out, fmt.Sprintf("%s-%s-%d", xr.GetName(), xr.GetUID(), i))
	}
	return out
}
