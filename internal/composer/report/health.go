// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package report

import (
	"cmp"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/readlimit"
	"github.com/crosswatch-io/crosswatch/internal/xr/health"
)

// assessHealth returns Healthy, the progress condition, and when they change without an event. The conditions
// must include Synced and Ready.
func (w *writer) assessHealth(conditions []commonv1.Condition) (healthy, progress commonv1.Condition, expires time.Time) {
	synced := *findCondition(conditions, commonv1.TypeSynced)
	isReady := findCondition(conditions, commonv1.TypeReady).Status == corev1.ConditionTrue
	stalled := w.stalledReason(synced, isReady)
	summary, expires := w.resourceHealth()
	switch {
	case synced.Status == corev1.ConditionFalse:
		summary = health.Failed(cmp.Or(stalled, synced.Reason), synced.Message).And(summary)
	case synced.Status == corev1.ConditionUnknown:
		summary = health.Pending(synced.Reason, synced.Message).And(summary)
	case summary.IsHealthy() && w.client.XR.Before.IsDeleting():
		summary = health.Terminating()
	case summary.IsHealthy() && !isReady:
		summary = health.NotReady()
	}
	healthy = summary.Condition().WithObservedGeneration(synced.ObservedGeneration)
	// If Synced changes, the status is written anyway.
	if stored := (commonv1.ConditionedStatus{Conditions: w.client.XR.Latest.Conditions()}); stored.GetCondition(commonv1.TypeSynced).Same(synced) {
		healthy = w.memory.health.Next(stored.GetCondition(commonv1.TypeHealthy), healthy, w.Now)
	}
	return healthy, health.Progress(healthy, stalled), expires
}

// resourceHealth summarizes the objects that the reconcile has read or written, in the order of their
// resource names.
func (w *writer) resourceHealth() (summary health.Summary, expires time.Time) {
	if !w.Results.Complete {
		return summary, expires
	}
	assessment := health.Assessment{Now: w.Now, CreationGracePeriod: w.CreationGracePeriod}
	assessed := map[*unstructured.Unstructured]bool{} // An object can have several resource names.
	for _, r := range w.Results.Resources {
		if r.Object == nil || !assessed[r.Object] {
			assessed[r.Object] = true
			own := assessment.OfResource(r.Object, w.readinessVerdict(r))
			if r.Waiting && own.IsHealthy() && !health.IsIgnored(r.Object) { // so that no rollout's trial passes before the update
				own = health.Updating("the update that stops orphaning its external resource waits for the deletion grace period")
			}
			summary = summary.And(own.At(r.Ref.GVK.Kind, r.Ref.Name))
		}
	}
	for _, o := range w.Plan.Deletions.Terminating() {
		summary = summary.And(assessment.OfResource(o.Object, health.NoVerdict).At(o.Ref.GVK.Kind, o.Ref.Name))
	}
	if w.Job.Scope == v1.ScopeNamespaced && !w.Job.XRD.DisclosesHealthMessages() {
		return summary.WithoutDetails(), assessment.Expires
	}
	return summary.WithDetails(w.Desired.Pipeline.Secrets.Text), assessment.Expires
}

func (w *writer) readinessVerdict(r model.Applied) health.Verdict {
	switch {
	case r.Ready:
		return health.Ready
	case ptr.Deref(w.Desired.Status.Ready, false):
		// A pipeline that declares the XR ready need not set the readiness of each resource.
		return health.NoVerdict
	}
	return health.Awaited
}

// stalledReason returns the reason of the Stalled condition, or "" if the failure may end without an
// edit. Pipelines often return a fatal result, or desire an invalid resource, until another resource
// has provided a value.
func (w *writer) stalledReason(synced commonv1.Condition, isReady bool) string {
	isCreating := !isReady && len(w.client.XR.Latest.ResourceRefs()) > 0
	switch {
	case w.Unreadable, errors.As(w.Failure, new(*readlimit.Error)):
		return commonv1.ReasonLimitExceeded
	case (needsEdit(w.Failure) || w.Plan.Refusals.NeedEdit()) && !isCreating:
		return commonv1.ReasonFatalResult
	case slices.ContainsFunc(w.Results.Resources, func(r model.Applied) bool { return r.Object != nil && apierrors.IsInvalid(r.Err) }):
		return commonv1.ReasonInvalidUpdate
	}
	unavailable := w.Selection.Unresolved || errors.As(w.Failure, new(function.NotInstalledError))
	if unavailable && w.failurePersists(synced, isReady) {
		return commonv1.ReasonPipelineUnavailable
	}
	return ""
}

// needsEdit reports whether the failure is a refusal, or a fatal result despite complete inputs.
func needsEdit(failure error) bool {
	fatal, isFatal := errors.AsType[*pipeline.FatalError](failure)
	fatalWithAllInputs := isFatal && !fatal.MissingInput
	return fatalWithAllInputs || errors.Is(failure, guard.ErrRefused)
}

// StallDelay gives a deployment tool time to apply the objects that a ready XR refers to.
const StallDelay = 30 * time.Second

// failurePersists reports whether Synced has had its present error for StallDelay. An XR that is not
// ready gets longer, because its packages may still be installing. The retries serve as the timer.
func (w *writer) failurePersists(synced commonv1.Condition, isReady bool) bool {
	delay := StallDelay
	if !isReady {
		delay = max(delay, w.CreationGracePeriod)
	}
	last := findCondition(w.client.XR.Latest.Conditions(), commonv1.TypeSynced)
	return last != nil && last.Status == corev1.ConditionFalse && last.Same(synced) && w.Now.Sub(last.LastTransitionTime.Time) >= delay
}

// losesHealth also counts the end of a pause, so that no deadline includes the time in which health was not assessed.
func losesHealth(last, next commonv1.Condition) bool {
	resumes := last.Reason == commonv1.ReasonReconcilePaused && next.Reason != last.Reason
	if next.Status == corev1.ConditionTrue {
		return false
	}
	return last.Status == corev1.ConditionTrue || resumes
}
