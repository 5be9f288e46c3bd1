// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/health"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// assessHealth returns Healthy and the progress condition. s.conditions must have Synced and Ready.
func (s *scope) assessHealth(failure error) (healthy, progress commonv1.Condition) {
	synced, stalled := *findCondition(s.conditions, commonv1.TypeSynced), s.stalledReason(failure)
	summary := s.resourceHealth()
	switch {
	case synced.Status == corev1.ConditionFalse:
		summary = health.Failed(cmp.Or(stalled, synced.Reason), synced.Message).And(summary)
	case synced.Status == corev1.ConditionUnknown:
		summary = health.Pending(synced.Reason, synced.Message).And(summary)
	case summary.IsHealthy() && s.before.IsDeleting():
		summary = health.Terminating()
	case summary.IsHealthy() && findCondition(s.conditions, commonv1.TypeReady).Status != corev1.ConditionTrue:
		summary = health.NotReady()
	}
	healthy = summary.Condition().WithObservedGeneration(synced.ObservedGeneration)
	// If Synced changes, the status is written anyway.
	if stored := (commonv1.ConditionedStatus{Conditions: s.xr.Conditions()}); stored.GetCondition(commonv1.TypeSynced).Same(synced) {
		healthy = s.state.health.Next(stored.GetCondition(commonv1.TypeHealthy), healthy, s.config.Clock.Now())
	}
	return healthy, health.Progress(healthy, stalled)
}

// resourceHealth summarizes the objects that Compose has read or written, in the order of their
// resource names.
func (s *scope) resourceHealth() (summary health.Summary) {
	if !s.out.Complete {
		return summary
	}
	assessment := health.Assessment{Now: s.config.Clock.Now(), CreationGracePeriod: s.config.CreationGracePeriod}
	assessed := map[client.Object]bool{} // An object can have several resource names.
	for _, r := range s.out.Resources {
		if r.Object == nil || !assessed[r.Object] {
			assessed[r.Object] = true
			own := assessment.OfResource(r.Object, s.readinessVerdict(r))
			if r.Waiting && own.IsHealthy() && !health.IsIgnored(r.Object) { // so that no rollout's trial passes before the update
				own = health.Updating("the update that stops orphaning its external resource waits for the deletion grace period")
			}
			summary = summary.And(own.At(r.Ref.GVK.Kind, r.Ref.Name))
		}
	}
	for _, o := range s.out.Terminating {
		summary = summary.And(assessment.OfResource(o.Object, health.NoVerdict).At(o.Ref.GVK.Kind, o.Ref.Name))
	}
	s.healthExpires = assessment.Expires
	if s.config.Scope == v1.ScopeNamespaced && !s.definition.DisclosesHealthMessages() {
		return summary.WithoutDetails()
	}
	return summary.WithDetails(s.out.Secrets.Text)
}

func (s *scope) readinessVerdict(r composer.ComposedStatus) health.Verdict {
	switch {
	case r.Ready:
		return health.Ready
	case s.out.Ready != nil && *s.out.Ready:
		// A pipeline that declares the XR ready need not set the readiness of each resource.
		return health.NoVerdict
	}
	return health.Awaited
}

// stalledReason returns the reason of the Stalled condition, or "" if the failure may end without an
// edit. Pipelines often return a fatal result, or desire an invalid resource, until another resource
// has provided a value.
func (s *scope) stalledReason(failure error) string {
	fatal, isFatal := errors.AsType[*pipeline.FatalError](failure)
	isCreating := findCondition(s.conditions, commonv1.TypeReady).Status != corev1.ConditionTrue && len(s.xr.ResourceRefs()) > 0
	switch {
	case s.unreadable != nil:
		return commonv1.ReasonLimitExceeded
	case isFatal && !fatal.MissingInput && !isCreating:
		return commonv1.ReasonFatalResult
	case slices.ContainsFunc(s.out.Resources, func(r composer.ComposedStatus) bool { return r.Object != nil && apierrors.IsInvalid(r.Err) }):
		return commonv1.ReasonInvalidUpdate
	case (s.unresolved || errors.As(failure, new(function.NotInstalledError))) && s.failurePersists():
		return commonv1.ReasonPipelineUnavailable
	}
	return ""
}

// stallDelay gives a deployment tool time to apply the objects that a ready XR refers to.
const stallDelay = 30 * time.Second

// failurePersists reports whether Synced has had its present error for stallDelay. An XR that is not
// ready gets longer, because its packages may still be installing. The retries serve as the timer.
func (s *scope) failurePersists() bool {
	delay := stallDelay
	if findCondition(s.conditions, commonv1.TypeReady).Status != corev1.ConditionTrue {
		delay = max(delay, s.config.CreationGracePeriod)
	}
	last := findCondition(s.xr.Conditions(), commonv1.TypeSynced)
	return last != nil && last.Status == corev1.ConditionFalse && last.Same(*findCondition(s.conditions, commonv1.TypeSynced)) &&
		s.config.Clock.Since(last.LastTransitionTime.Time) >= delay
}

// finishStatus adds the health to s.conditions, and stores them, their generation, the holds and the records in status.
func (s *scope) finishStatus(ctx context.Context, status map[string]any, healthy, progress commonv1.Condition) {
	s.conditions = slices.DeleteFunc(replaceConditions(s.conditions, healthy), commonv1.Condition.IsProgress)
	if progress.Type != "" {
		s.conditions = append(s.conditions, progress)
	}
	setConditions(status, withTransitionTimes(s.conditions, s.xr.Conditions(), s.config.Clock.Now()))
	xr.SetHolds(status, s.holds())
	xr.SetRecords(status, s.records(ctx, healthy))

	xrd := &v1.CompositeResourceDefinition{}
	if err := s.config.Client.Get(ctx, client.ObjectKey{Name: s.config.Definition}, xrd, client.UnsafeDisableDeepCopy); err != nil {
		return // The XRD was deleted, so the controller is about to stop.
	}
	if s.pipelineOwnsGeneration = xcrd.DefinesObservedGeneration(xrd); !s.pipelineOwnsGeneration {
		s.xr.SetObservedGeneration(status, healthy.ObservedGeneration)
	}
}

// reconciledGeneration returns the generation that the conditions describe. The operator's write of
// the resource references increments the XR's generation, but its response can also contain a user's
// edit that the pipeline has not received.
func (s *scope) reconciledGeneration() int64 {
	if s.composed.Unstructured != nil && s.composed.GetGeneration() != s.xr.GetGeneration() && s.composed.SpecHash() != s.xr.SpecHash() {
		return s.composed.GetGeneration()
	}
	return s.xr.GetGeneration()
}

// wroteOnlyHealth reports whether the reconcile changed nothing in the XR but its health. A nested XR
// with many resources causes many such writes, which are not an update loop.
func (s *scope) wroteOnlyHealth() bool {
	return isSynced(s.xr) && !s.written.driftCorrected && reflect.DeepEqual(xr.View(s.before.WithoutHealth().Unstructured), xr.View(s.xr.WithoutHealth().Unstructured))
}
