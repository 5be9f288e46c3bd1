// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/internal/composer/execute"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/composer/report"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
)

// A selector is a requirement without a name. An allocation is a write that creates or changes an
// object which one of the XR's own selectors matches. Only a reconcile that has had the turn from its
// start may allocate, because only its selections include all earlier allocations.

// Turns lets the XRs of one kind allocate one at a time.
type Turns interface {
	// Selectors returns the selectors that the reconcile has read. The namespace of one is empty
	// unless it can match objects in only that namespace.
	Selectors() []dependency.Reference
	// Request reports whether the reconcile has the turn of the namespace or, for "", the general
	// turn. If it does not, the XR is reconciled again once it has.
	Request(namespace string) bool
}

// IsSelector reports whether the requirement is a selector.
func IsSelector(r dependency.Requirement) bool {
	return r.Reference.Name == "" && r.From != dependency.Schema
}

// TakesTurn reports whether a write of the plan needs a turn, or would if its object were not up to
// date. See Turns for the selectors.
func TakesTurn(v *model.Values, selectors []dependency.Reference) bool {
	if !v.Job.XRD.TakesTurns() {
		return false
	}
	if len(v.Desired.Status.Fields) > 0 && len(selecting(selectors, v.Job.XR.Unstructured)) > 0 {
		return true
	}
	return slices.ContainsFunc(v.Plan.Applied(), func(res *model.Resource) bool {
		return len(selecting(selectors, res.Object, v.Observed.ObservedAt(res.Ref))) > 0
	})
}

// checkTurn returns model.ErrYielded if the plan allocates, and the reconcile lacks the turn for that.
// It makes no write.
func checkTurn(ctx context.Context, r *Request) error {
	v := &r.Values
	if r.Turns == nil || !v.Job.XRD.TakesTurns() || len(r.Turns.Selectors()) == 0 {
		return nil
	}
	// The turn also depends on the objects that are up to date, so that it is the same in each reconcile.
	namespaces := sets.New[string]()
	allocates := false
	if matching := selecting(r.Turns.Selectors(), v.Job.XR.Unstructured); len(matching) > 0 {
		namespaces.Insert(matching...)
		allocates = report.ChangesStatus(&r.Client.XR, v)
	}
	for _, res := range v.Plan.Applied() {
		stored := v.Observed.ObservedAt(res.Ref)
		matching := selecting(r.Turns.Selectors(), res.Object, stored)
		namespaces.Insert(matching...)
		if len(matching) > 0 && !allocates {
			allocates = !execute.PinIfApplied(ctx, r.Client, v, res)
		}
	}
	// Cluster-scoped XRs always share a turn, because any of them may allocate in any namespace.
	turn := ""
	if own := v.Job.XR.GetNamespace(); namespaces.Equal(sets.New(own)) {
		turn = own
	}
	if allocates && !r.Turns.Request(turn) {
		return model.ErrYielded
	}
	return nil
}

// selecting returns the namespace of each selector that can match an object before or after a write.
// The first version of the object is required, and the others may be nil.
func selecting(selectors []dependency.Reference, versions ...*unstructured.Unstructured) (namespaces []string) {
	object := versions[0]
	for _, s := range selectors {
		sameKind := s.GVK.GroupKind() == object.GroupVersionKind().GroupKind()
		inNamespace := s.Namespace == "" || s.Namespace == object.GetNamespace()
		if sameKind && inNamespace && haveLabels(versions, s.Labels) {
			namespaces = append(namespaces, s.Namespace)
		}
	}
	return namespaces
}

// haveLabels accepts a label from any version, because an apply keeps those of other field managers.
func haveLabels(versions []*unstructured.Unstructured, wanted map[string]string) bool {
	for key, value := range wanted {
		hasLabel := func(version *unstructured.Unstructured) bool {
			if version == nil {
				return false
			}
			actual, found := version.GetLabels()[key]
			return found && actual == value
		}
		if !slices.ContainsFunc(versions, hasLabel) {
			return false
		}
	}
	return true
}
