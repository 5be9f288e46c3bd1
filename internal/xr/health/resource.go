// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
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

// Updating is the Summary of an object whose update is not complete.
func Updating(detail string) Summary { return Pending(reasonUpdating, detail) }

// Terminating is the Summary of an object that is being deleted.
func Terminating() Summary { return Pending(reasonTerminating, "") }

// DefaultCreationGracePeriod is the operator's Assessment.CreationGracePeriod. Providers report
// errors during an ordinary creation, for example until a new role has propagated.
const DefaultCreationGracePeriod = 5 * time.Minute

// A Verdict is the pipeline's statement about the readiness of a composed resource.
type Verdict int

// Values of Verdict.
const (
	// NoVerdict leaves the decision to the resource's status.
	NoVerdict Verdict = iota
	// Awaited means that the pipeline waits for the resource.
	Awaited
	// Ready outranks the progress that a resource without an observed generation reports.
	Ready
)

// An Assessment judges composed resources at one point in time. It is not safe for concurrent use.
type Assessment struct {
	Now time.Time
	// CreationGracePeriod is the age until which the errors of an unready resource are only pending.
	CreationGracePeriod time.Duration
	// Expires is the earliest time at which a result of OfResource changes without an event, or zero.
	Expires time.Time
}

// OfResource returns the health of a composed resource. obj is nil if the resource does not exist,
// and is not modified.
func (a *Assessment) OfResource(obj *unstructured.Unstructured, verdict Verdict) Summary {
	if obj == nil {
		return NotReady()
	}
	r := newResource(obj)
	s := r.summarize(verdict)
	if !s.failed || r.isReady() {
		return s
	}
	if end := obj.GetCreationTimestamp().Add(a.CreationGracePeriod); a.Now.Before(end) {
		s.failed = false
		if a.Expires.IsZero() || end.Before(a.Expires) {
			a.Expires = end
		}
	}
	return s
}

// IsIgnored reports whether a composed resource is excluded from the health of its XR.
func IsIgnored(obj *unstructured.Unstructured) bool {
	value, _, _ := unstructured.NestedString(obj.Object, "metadata", "annotations", v1.AnnotationHealth)
	return value == v1.HealthIgnore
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

// HasFailed reports whether a composed resource reports an error, whatever its age.
func HasFailed(obj *unstructured.Unstructured) bool {
	return newResource(obj).summarize(NoVerdict).failed
}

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

func (r *resource) summarize(verdict Verdict) Summary {
	if IsIgnored(r.obj) {
		return Summary{}
	}
	s, isNested := r.nested()
	if !isNested {
		s = r.assess(verdict)
	}
	switch {
	case s.failed:
		return s
	case r.obj.GetDeletionTimestamp() != nil:
		return Terminating()
	case verdict == Awaited && s.IsHealthy():
		return NotReady()
	case verdict == Awaited && !isNested && s.leaves[0].reason == reasonUpdating:
		return NotReady()
	}
	return s
}

func (r *resource) assess(verdict Verdict) Summary {
	if r.isPaused() {
		wasReady := r.isReady() && r.isCurrent(r.GetCondition(commonv1.TypeReady))
		inProgress := slices.ContainsFunc(r.Conditions, commonv1.Condition.IsProgress)
		operationFailed := r.GetCondition(typeLastAsyncOperation).Status == corev1.ConditionFalse
		if wasReady && !inProgress && !operationFailed {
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
	// Upjet reports Synced=True while it retries a failed operation.
	if c := r.GetCondition(typeLastAsyncOperation); c.Status == corev1.ConditionFalse {
		return Pending(c.Reason, c.Message)
	}
	if c := r.GetCondition(commonv1.TypeHealthy); c.Status == corev1.ConditionFalse && r.isCurrent(c) {
		return Pending(c.Reason, c.Message)
	}
	if r.isUpdating() {
		return Pending(reasonUpdating, "")
	}
	return r.fromKstatus(verdict)
}

// failure returns the condition that reports a failure of the current generation, or nil.
func (r *resource) failure() *commonv1.Condition {
	synced := r.GetCondition(commonv1.TypeSynced)
	async := r.GetCondition(typeLastAsyncOperation)
	candidates := []commonv1.Condition{synced}
	// Other kinds, such as an Argo Rollout, have Healthy=False during an ordinary update. XRs and
	// claims are covered by nested.
	if r.obj.GroupVersionKind().Group == pkgv1.GroupVersion.Group {
		candidates = append(candidates, r.GetCondition(commonv1.TypeHealthy))
	}
	candidates = append(candidates, r.GetCondition(commonv1.TypeStalled))
	// An operation that failed before Synced became True is being retried, which may succeed.
	isRetrying := synced.Status == corev1.ConditionTrue && !async.LastTransitionTime.After(synced.LastTransitionTime.Time)
	if r.isCurrent(synced) && !isRetrying {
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
	if observed := r.observedGeneration(); observed != 0 && observed != r.obj.GetGeneration() {
		return true
	}
	return slices.ContainsFunc(r.Conditions, func(c commonv1.Condition) bool {
		switch c.Type {
		case typeAsyncOperation:
			return c.Status == corev1.ConditionFalse
		case commonv1.TypeSynced, commonv1.TypeHealthy:
			return c.Status != corev1.ConditionTrue
		}
		return false
	})
}

// observedGeneration returns the generation that the conditions describe, or 0 if they name none.
func (r *resource) observedGeneration() int64 {
	// Ready comes last, because providers do not set it again in each reconcile.
	return cmp.Or(r.GetCondition(commonv1.TypeSynced).ObservedGeneration, r.GetCondition(commonv1.TypeHealthy).ObservedGeneration,
		r.GetCondition(commonv1.TypeStalled).ObservedGeneration, r.GetCondition(commonv1.TypeReady).ObservedGeneration)
}

// reportsGeneration reports whether the resource's controller publishes an observed generation. The
// built-in workloads do, but have an empty status until their first reconcile.
func (r *resource) reportsGeneration() bool {
	return xr.New(r.obj, false).ObservedGeneration() != nil || r.observedGeneration() != 0 || r.obj.GroupVersionKind().Group == "apps"
}

// fromKstatus covers the built-in kinds, status.observedGeneration, Reconciling and Ready.
func (r *resource) fromKstatus(verdict Verdict) Summary {
	if r.obj.Object["status"] == nil {
		return Summary{}
	}
	result, err := kstatus.Compute(r.obj)
	switch {
	case err != nil, result.Status == kstatus.CurrentStatus:
		return Summary{} // A status that does not follow the conventions leaves it to the pipeline.
	case result.Status == kstatus.FailedStatus && len(result.Conditions) > 0:
		return Failed(result.Conditions[0].Reason, result.Message)
	case verdict == Ready && !r.reportsGeneration():
		return Summary{} // For example, a volume claim stays pending until it has a consumer.
	case r.isReady():
		return Pending(reasonUpdating, "")
	}
	return NotReady()
}
