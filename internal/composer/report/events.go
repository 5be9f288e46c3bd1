// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package report

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/kube/event"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/protection/notice"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Reasons of the events about composed resources and teardowns.
const (
	ReasonDeletionScheduled     = "DeletionScheduled"
	ReasonResourceDeleted       = "ResourceDeleted"
	ReasonResourceAdopted       = "ResourceAdopted"
	ReasonSecretCopied          = "SecretCopied"
	ReasonExternalNameChanged   = "ExternalNameChanged"
	ReasonDeletionPolicyIgnored = protection.ReasonPolicyIgnored
)

const actionCompose = "Compose"

func (r *Reporter) event(x *cluster.XR, eventType, reason, note string) {
	event.Record(r.Events, x.Before.Unstructured, eventType, reason, actionCompose, note)
}

// Changes reports the deletions and adoptions of a reconcile. They are not repeated, so they must be reported even
// if the reconcile ends without a status.
func (r *Reporter) Changes(ctx context.Context, x *cluster.XR, v *model.Values) {
	queue := &v.Plan.Memory.Deletions
	if d := v.Plan.Deletions; d != nil && len(d.Scheduled) > 0 {
		trigger := queue.Get(d.Scheduled[len(d.Scheduled)-1].Object.GetUID()).Trigger
		scheduled := make([]string, len(d.Scheduled))
		for i, o := range d.Scheduled {
			scheduled[i] = o.Ref.String()
		}
		log.FromContext(ctx).Info("Scheduled the deletion of composed resources", "objects", scheduled, "gracePeriod", v.Job.GracePeriod.String(), "trigger", trigger.Log)
		r.event(x, corev1.EventTypeNormal, ReasonDeletionScheduled,
			fmt.Sprintf("Resources are no longer desired because of %s, and are due for deletion in %s: %s", trigger.Event, v.Job.GracePeriod, joinNames(scheduled)))
	}
	for _, o := range v.Results.Deleted {
		trigger := cmp.Or(queue.Get(o.Object.GetUID()).Trigger, model.XRDeleted)
		log.FromContext(ctx).Info("Deleted a composed resource", "resource", o.Name, "object", o.Ref.String(), "trigger", trigger.Log)
		note := fmt.Sprintf("Deleted %s (resource %q), which is no longer desired because of %s", o.Ref, o.Name, trigger.Event)
		if protection.Orphans(o.Object) {
			note += ". Its external resource stays"
		}
		r.event(x, corev1.EventTypeNormal, ReasonResourceDeleted, note)
	}
	for _, w := range v.Results.Copied {
		r.event(x, corev1.EventTypeWarning, ReasonSecretCopied, fmt.Sprintf("Saved a copy of %s as %q, because it has the password of an orphaned "+
			"external resource, and this XR may overwrite it. Delete the copy when no external resource needs it.", w.Object.Ref, w.Desired.GetName()))
	}
	for _, message := range v.Results.Abandoned {
		r.event(x, corev1.EventTypeWarning, ReasonExternalNameChanged, message)
	}
	for _, ref := range v.Results.Adopted {
		log.FromContext(ctx).Info("Adopted an existing object", "object", ref.String())
		r.event(x, corev1.EventTypeWarning, ReasonResourceAdopted,
			fmt.Sprintf("Adopted the existing %s, which has the name of a desired resource. It will be deleted with the XR.", ref))
	}
}

// Orphaned reports the managed resources that the operator has set to orphan on its own.
func (r *Reporter) Orphaned(ctx context.Context, c *cluster.Client, resources []*model.Observation) {
	for _, o := range resources {
		notice.Orphaned(ctx, r.Events, c.Dynamic, c.XR.Before, o.Object)
	}
}

// Finalized reports the removal of the finalizer. ignoredBecause is why the teardown bypassed the XR's deletion
// policy, or empty.
func (r *Reporter) Finalized(ctx context.Context, x *cluster.XR, ignoredBecause string) {
	if policy := x.Before.DeletionPolicy(); ignoredBecause != "" && policy != v1.DeletionBackground {
		r.event(x, corev1.EventTypeWarning, ReasonDeletionPolicyIgnored, fmt.Sprintf("Ignoring the deletion policy %s, because %s", policy, ignoredBecause))
	}
	if refs := x.Latest.ResourceRefs(); len(refs) > 0 {
		log.FromContext(ctx).Info("Released composed resources to the garbage collector", "objects", refs, "trigger", "the deletion of the XR")
	}
}

// recordEvents records events for new function results and changed conditions. Each event costs a
// write, so the first reconcile after a restart records none unless it changed the XR's status.
func (w *writer) recordEvents(o Outcome, d draft) {
	if o.Ending == Outdated || o.Ending == NotFound {
		return // a retry records them
	}
	x := &w.client.XR
	last := w.memory.results
	isQuiet := last == nil && x.Before.HasCondition(commonv1.TypeSynced) && !w.changed
	w.memory.results = map[uint64]struct{}{}
	for _, result := range slices.Concat(w.Messages(), ignoredInputs(x.Before, w.Values), w.TeamWarnings) {
		hash := hashOf(result)
		_, old := last[hash]
		_, again := w.memory.results[hash]
		w.memory.results[hash] = struct{}{}
		if !old && !again && !isQuiet {
			w.event(x, result.EventType(), result.Reason, result.Note())
			for _, claim := range w.claimsFor(result) {
				event.Record(w.Events, claim, result.EventType(), result.Reason, actionCompose, result.Message)
			}
		}
	}
	if o.IsReported() && !isQuiet {
		w.recordConditionEvents(d)
	}
}

// recordRejection records an event if the API server has rejected the status, which therefore cannot
// report that. Each retry repeats the event, so that it does not expire. The recorder merges them.
func (w *writer) recordRejection(err error) {
	if !cluster.IsRejected(err) && !apierrors.IsForbidden(err) {
		return
	}
	note := "Cannot write the status"
	if waiting := w.unstoredDeletions(); len(waiting) > 0 {
		note += ", which blocks the deletion of " + joinNames(waiting)
	}
	note += ": " + errors.Join(err, w.Failure).Error()
	w.event(&w.client.XR, corev1.EventTypeWarning, commonv1.ReasonReconcileError, note)
}

// unstoredDeletions names the undesired objects that the status must list before they are deleted.
func (w *writer) unstoredDeletions() (names []string) {
	if w.Plan.Deletions == nil {
		return nil
	}
	stored := w.client.XR.Latest.Records().Deletions
	for _, v := range w.Plan.Deletions.Verdicts {
		id := v.Resources[0].ObjectID
		if !slices.ContainsFunc(stored, func(d xr.Deletion) bool { return d.UID == id.UID }) {
			names = append(names, id.String())
		}
	}
	return names
}

func hashOf(r pipeline.Result) uint64 {
	h := fnv.New64a()
	for _, part := range []string{string('0' + rune(r.Severity)), r.Reason, r.Step, r.Message} {
		_, _ = h.Write([]byte(part))
		_, _ = h.Write([]byte{0})
	}
	return h.Sum64()
}

// claimsFor returns the claims that get the event of a result too.
func (w *writer) claimsFor(result pipeline.Result) (claims []*unstructured.Unstructured) {
	if slices.Contains(w.TeamWarnings, result) {
		return slices.DeleteFunc(slices.Clone(w.Lineage), xr.IsComposite)
	}
	_, key := w.client.XR.Latest.ClaimRef()
	if result.Target != fnv1.Target_TARGET_COMPOSITE_AND_CLAIM || key.Name == "" {
		return nil
	}
	if claim := w.Claim(key); claim != nil {
		claims = append(claims, claim)
	}
	return claims
}

// recordConditionEvents records an event for each condition that this reconcile changed.
func (w *writer) recordConditionEvents(d draft) {
	x := &w.client.XR
	before := x.Before.Conditions()
	for _, c := range d.conditions {
		old := findCondition(before, c.Type)
		safeguardAppears := old == nil && isSafeguardCondition(c)
		isNew := conditionChanged(old, c) || safeguardAppears
		if c.Type == commonv1.TypeSynced && !isWaiting(c) {
			// Report recovery even if the XR was waiting between the failure and now.
			recovers := w.memory.failureReported && c.Status == corev1.ConditionTrue
			isNew = isNew || recovers
			w.memory.failureReported = c.Status == corev1.ConditionFalse && c.Reason != commonv1.ReasonReconcilePaused
		}
		if c.Type == commonv1.TypeHealthy {
			isNew = startsFailing(old, c) && x.Latest.IsSynced()
		}
		if isNew {
			w.event(x, eventTypeOf(c), cmp.Or(c.Reason, c.Type), noteOfCondition(c))
		}
	}
}

func isWaiting(c commonv1.Condition) bool {
	return c.Type == commonv1.TypeSynced && c.Status == corev1.ConditionUnknown
}

// startsFailing is the only transition of Healthy that has an event, unless the XR's own failure has that of
// Synced. The others occur in every update.
func startsFailing(old *commonv1.Condition, c commonv1.Condition) bool {
	wasFailing := old != nil && old.Status == corev1.ConditionFalse
	return c.Status == corev1.ConditionFalse && !wasFailing
}

// conditionChanged reports whether the transition from old to c warrants an event. Normally the
// status or reason must differ, and initial conditions are ignored. A false Synced or Responsive
// condition is reported even initially, and a false Synced also when its message changes.
// Waiting is never reported, nor is FatalError, which the Synced event covers.
func conditionChanged(old *commonv1.Condition, c commonv1.Condition) bool {
	switch {
	case isWaiting(c), c.IsProgress(), c.Reason == commonv1.ReasonFatalError:
		return false
	case c.Type == commonv1.TypeSynced && c.Status != corev1.ConditionTrue:
		return old == nil || !old.Same(c)
	case c.Type == commonv1.TypeResponsive && old == nil:
		return c.Status != corev1.ConditionTrue
	case old == nil || isWaiting(*old):
		return false
	}
	return old.Status != c.Status || old.Reason != c.Reason
}

func eventTypeOf(c commonv1.Condition) string {
	isGood := c.Status == corev1.ConditionTrue && !isSafeguardCondition(c)
	if isGood || c.Reason == commonv1.ReasonReconcilePaused {
		return corev1.EventTypeNormal
	}
	return corev1.EventTypeWarning
}

func noteOfCondition(c commonv1.Condition) string {
	note := fmt.Sprintf("%s is %s", c.Type, c.Status)
	if c.Message != "" {
		note += ": " + c.Message
	}
	return note
}
