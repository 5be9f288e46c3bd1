// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Reasons of pending leaves. They are few, because each change causes a write to every ancestor.
const (
	reasonNotReady       = "NotReady"
	reasonUpdating       = "Updating"
	reasonTerminating    = "Terminating"
	reasonReferences     = "WaitingForReferences"
	reasonProviderConfig = "WaitingForProviderConfig"
)

// Conditions of providers that are built with Upjet.
const (
	typeAsyncOperation     = "AsyncOperation" // False while an operation is in progress
	typeLastAsyncOperation = "LastAsyncOperation"
)

// NotReady is the Summary of an object that does not exist or is not ready.
func NotReady() Summary { return Pending(reasonNotReady, "") }

// Terminating is the Summary of an object that is being deleted.
func Terminating() Summary { return Pending(reasonTerminating, "") }

// OfResource returns the health of a composed resource. obj is nil if the resource does not exist,
// and is not modified. ready is false if the pipeline waits for the resource.
func OfResource(obj *unstructured.Unstructured, ready bool) Summary {
	if obj == nil {
		return NotReady()
	}
	r := newResource(obj)
	s, isNested := r.nested()
	if !isNested {
		s = r.assess()
	}
	switch {
	case s.failed:
		return s
	case obj.GetDeletionTimestamp() != nil:
		return Terminating()
	case !ready && (s.IsHealthy() || !isNested && s.leaves[0].reason == reasonUpdating):
		return NotReady()
	}
	return s
}

// OfXR returns the health that an XR reports for its current generation.
func OfXR(obj *unstructured.Unstructured) Summary {
	r := newResource(obj)
	switch s, ok := r.nested(); {
	case obj.GetDeletionTimestamp() != nil:
		return Terminating()
	case ok:
		return s
	case r.isPaused():
		return Pending(commonv1.ReasonReconcilePaused, "")
	case r.isReady():
		return Pending(reasonUpdating, "")
	}
	return NotReady()
}

// IsManaged reports whether the object is a managed resource of a provider.
func IsManaged(obj *unstructured.Unstructured) bool {
	_, found, _ := unstructured.NestedFieldNoCopy(obj.Object, "spec", "forProvider")
	return found
}

// HasFailed reports whether a composed resource reports a failure.
func HasFailed(obj *unstructured.Unstructured) bool { return OfResource(obj, true).failed }

// IsReady reports whether the object's Ready condition is true.
func IsReady(obj *unstructured.Unstructured) bool { return newResource(obj).isReady() }

type resource struct {
	commonv1.ConditionedStatus

	obj *unstructured.Unstructured
}

func newResource(obj *unstructured.Unstructured) *resource {
	return &resource{commonv1.ConditionedStatus{Conditions: xr.New(obj, false).Conditions()}, obj}
}

// isCurrent takes a condition without a generation at face value.
func (r *resource) isCurrent(c commonv1.Condition) bool {
	return c.ObservedGeneration == 0 || c.ObservedGeneration == r.obj.GetGeneration()
}

func (r *resource) isReady() bool {
	return r.GetCondition(commonv1.TypeReady).Status == corev1.ConditionTrue
}

func (r *resource) isPaused() bool {
	return r.GetCondition(commonv1.TypeSynced).Reason == commonv1.ReasonReconcilePaused
}

// nested returns the Summary that an XR or claim has published for its current generation.
func (r *resource) nested() (Summary, bool) {
	healthy := r.GetCondition(commonv1.TypeHealthy)
	if !r.isCurrent(healthy) {
		return Summary{}, false
	}
	return parse(healthy)
}

func (r *resource) assess() Summary {
	if r.isPaused() {
		if r.isReady() && r.isCurrent(r.GetCondition(commonv1.TypeReady)) && !slices.ContainsFunc(r.Conditions, commonv1.Condition.IsProgress) {
			return Summary{}
		}
		return Pending(commonv1.ReasonReconcilePaused, "")
	}
	if c := r.failure(); c != nil {
		if reason := awaitedInput(c.Message); reason != "" && !r.isReady() {
			return Pending(reason, c.Message)
		}
		return Failed(c.Reason, c.Message)
	}
	if r.isUpdating() {
		return Pending(reasonUpdating, "")
	}
	return r.fromKstatus()
}

// failure returns the condition that reports a failure of the current generation, or nil.
func (r *resource) failure() *commonv1.Condition {
	synced, async := r.GetCondition(commonv1.TypeSynced), r.GetCondition(typeLastAsyncOperation)
	candidates := []commonv1.Condition{synced, r.GetCondition(commonv1.TypeHealthy), r.GetCondition(commonv1.TypeStalled)}
	// A failed operation lingers after the resource has recovered without another one.
	if r.isCurrent(synced) && (synced.Status != corev1.ConditionTrue || async.LastTransitionTime.After(synced.LastTransitionTime.Time)) {
		candidates = append(candidates, async)
	}
	for _, c := range candidates {
		abnormal := corev1.ConditionFalse
		if c.Type == commonv1.TypeStalled {
			abnormal = corev1.ConditionTrue
		}
		if c.Status == abnormal && r.isCurrent(c) {
			return &c
		}
	}
	return nil
}

// awaitedInput returns a reason if a provider's error only means that another object does not exist
// or is not ready yet. Providers give all errors the same reason, so only the text shows that.
func awaitedInput(message string) string {
	message = strings.ToLower(message)
	switch {
	case unresolvedReferences.MatchString(message):
		return reasonReferences
	case missingProviderConfig.MatchString(message):
		return reasonProviderConfig
	}
	return ""
}

// unresolvedReferences matches the errors of crossplane-runtime and provider-kubernetes.
var unresolvedReferences = regexp.MustCompile(`cannot resolve (resource )?references`)

// missingProviderConfig matches the API's NotFound error for a ProviderConfig or ClusterProviderConfig.
var missingProviderConfig = regexp.MustCompile(`providerconfig\S*( "[^"]*")? not found`)

// isUpdating reports whether the resource's controller is still working on its current generation.
func (r *resource) isUpdating() bool {
	if len(r.Conditions) == 0 {
		// Every managed resource gets conditions, so its provider has not seen this one.
		return IsManaged(r.obj)
	}
	observed := r.observedGeneration()
	return observed != 0 && observed != r.obj.GetGeneration() || slices.ContainsFunc(r.Conditions, func(c commonv1.Condition) bool {
		return c.Type == typeAsyncOperation && c.Status == corev1.ConditionFalse ||
			(c.Type == commonv1.TypeSynced || c.Type == commonv1.TypeHealthy) && c.Status != corev1.ConditionTrue
	})
}

// observedGeneration returns the generation that the conditions describe, or 0 if they name none.
func (r *resource) observedGeneration() int64 {
	// Ready comes last, because providers do not set it again in each reconcile.
	return cmp.Or(r.GetCondition(commonv1.TypeSynced).ObservedGeneration, r.GetCondition(commonv1.TypeHealthy).ObservedGeneration,
		r.GetCondition(commonv1.TypeStalled).ObservedGeneration, r.GetCondition(commonv1.TypeReady).ObservedGeneration)
}

// fromKstatus covers the built-in kinds, status.observedGeneration, Reconciling and Ready.
func (r *resource) fromKstatus() Summary {
	if r.obj.Object["status"] == nil {
		return Summary{}
	}
	result, err := kstatus.Compute(r.obj)
	switch {
	case err != nil, result.Status == kstatus.CurrentStatus:
		return Summary{} // A status that does not follow the conventions leaves it to the pipeline.
	case result.Status == kstatus.FailedStatus && len(result.Conditions) > 0:
		return Failed(result.Conditions[0].Reason, result.Message)
	case r.isReady():
		return Pending(reasonUpdating, "")
	}
	return NotReady()
}
