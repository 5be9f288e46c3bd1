// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package report is the last stage of a reconcile. It writes the XR's status, records its events, and says when it
// must be reconciled again. A write is skipped if it would change nothing.
package report

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/hold"
	"github.com/crosswatch-io/crosswatch/internal/composer/identity"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/health"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// A Reporter reports on the XRs of one kind.
type Reporter struct {
	Events events.EventRecorder
	// Claim returns a cached claim of the XRD, or nil.
	Claim func(types.NamespacedName) *unstructured.Unstructured
	// BusyTimeout is how long an XR waits for a busy function before its status says so. It is at
	// least one minute.
	BusyTimeout time.Duration
	// CreationGracePeriod is how long the errors of a new, unready resource leave Healthy Unknown.
	CreationGracePeriod time.Duration
}

// Input is one reconcile.
type Input struct {
	*model.Values
	// Failure is the error of the earlier stages. Unreadable is true if the XR exceeds the limits for decoding it.
	Failure    error
	Unreadable bool
	// Unproven is true if a rollout judges a revision by the XR's health, so that an outage must show at once.
	// Only Abort reads it.
	Unproven bool
	// Responsive is the condition of the XR's circuit breaker.
	Responsive    commonv1.Condition
	ProtectedData xr.ProtectedData
	// TeamWarnings are also recorded for the claims in Lineage, because a team cannot read the events of a cluster-scoped XR.
	TeamWarnings []pipeline.Result
	Lineage      []*unstructured.Unstructured
	Now          time.Time
}

// Memory is what one report passes to the next. Losing it affects only events and timing.
type Memory struct {
	health health.Stabilizer
	// results holds the hashes of the last function results. It is nil until a reconcile has recorded its events.
	results map[uint64]struct{}
	// failureReported is true from a Synced=False event until the recovery event.
	failureReported bool
	// deferredSince is when status updates were first deferred, or zero if they are not deferred.
	deferredSince time.Time
	// unreachableSince is when a renewal was first postponed in a function's outage, or zero.
	unreachableSince time.Time
}

// A writer writes one status.
type writer struct {
	*Reporter
	Input
	client *cluster.Client
	memory *Memory
	// changed is true once a write has changed the status.
	changed bool
}

// A draft is a status to write.
type draft struct {
	fields map[string]any
	// conditions has those in fields, without their transition times.
	conditions []commonv1.Condition
	// ownsGeneration is true if the XRD defines status.observedGeneration, so that the pipeline sets it.
	ownsGeneration bool
	// healthExpires is when Healthy changes without an event, or zero.
	healthExpires time.Time
}

// Status writes the status that the pipeline desires and all conditions in one request, and records the events of
// what changed. If the API server rejects that status, it keeps the previous one, reports the rejection in Synced,
// and marks the results in the values as incomplete.
func (r *Reporter) Status(ctx context.Context, c *cluster.Client, in Input, m *Memory) Outcome {
	w := &writer{Reporter: r, Input: in, client: c, memory: m, changed: in.Results.Allocated}
	d := w.desiredStatus(ctx)
	err := w.store(ctx, d, false)
	if cluster.IsRejected(err) && w.replaceRetypedFields(ctx) {
		d = w.desiredStatus(ctx)
		err = w.store(ctx, d, false)
	}
	if cluster.IsRejected(err) {
		if in.Results.Complete || in.Failure == nil {
			w.Failure = errors.Join(in.Failure, fmt.Errorf("cannot write the status that the pipeline desires: %w", err))
		}
		w.Results.Complete = false
		d = w.desiredStatus(ctx)
		err = w.store(ctx, d, true)
	}
	o := w.outcome(err)
	w.recordEvents(o, d)
	w.recordRejection(err)
	o.Wake = d.healthExpires
	o.ChangedInput = w.changedInput(d)
	return o
}

func (w *writer) outcome(writeErr error) Outcome {
	switch {
	case apierrors.IsNotFound(writeErr):
		return Outcome{Ending: NotFound, Result: ResultSynced}
	case apierrors.IsConflict(writeErr):
		return Outcome{Ending: Outdated, Result: ResultOutdated, Err: w.Failure}
	case writeErr != nil:
		return failed(Unreported, errors.Join(w.Failure, fmt.Errorf("cannot write the status: %w", writeErr)))
	case w.Unreadable:
		return failed(Unreadable, w.Failure)
	case w.Failure != nil:
		return failed(Reported, w.Failure)
	case w.client.XR.Before.IsDeleting():
		return Outcome{Result: ResultDeleting}
	}
	return Outcome{Result: ResultSynced}
}

// changedInput reports a new status.observedGeneration, which the pipeline may read but xr.ChangeHash ignores.
func (w *writer) changedInput(d draft) bool {
	x := &w.client.XR
	return d.ownsGeneration && !reflect.DeepEqual(x.Before.ObservedGeneration(), x.Latest.ObservedGeneration())
}

// PausedMessage is the message of a paused XR's Synced condition.
const PausedMessage = "Reconciliation is paused by an annotation."

// Paused changes no value other than Synced, Responsive, the health and the protected data.
func (r *Reporter) Paused(ctx context.Context, c *cluster.Client, in Input, m *Memory) Outcome {
	w := &writer{Reporter: r, Input: in, client: c, memory: m}
	fields, previous := w.owned()
	generation := c.XR.Latest.GetGeneration()
	synced := commonv1.False(commonv1.TypeSynced, commonv1.ReasonReconcilePaused, PausedMessage).WithObservedGeneration(generation)
	healthy, progress := health.Paused(previous, generation)
	d := w.finish(ctx, draft{fields: fields, conditions: replaceConditions(previous, synced, in.Responsive)}, healthy, progress)
	if err := w.store(ctx, d, true); err != nil {
		w.recordRejection(err)
		return Conclude(ResultPaused, fmt.Errorf("cannot set the Synced condition to ReconcilePaused: %w", err))
	}
	w.recordConditionEvents(d)
	return Outcome{Result: ResultPaused, ChangedInput: w.changedInput(d)}
}

// Terminating writes the status of an XR that only other finalizers hold. That of a foreground deletion can do so for a
// long time.
func (r *Reporter) Terminating(ctx context.Context, c *cluster.Client, in Input) Outcome {
	w := &writer{Reporter: r, Input: in, client: c}
	fields, previous := w.owned()
	generation := c.XR.Latest.GetGeneration()
	deleting := commonv1.False(commonv1.TypeReady, commonv1.ReasonDeleting, "").WithObservedGeneration(generation)
	conditions := replaceConditions(slices.DeleteFunc(previous, isSafeguardCondition), deleting, syncedCondition(nil, generation))
	healthy := health.Terminating().Condition().WithObservedGeneration(generation)
	d := w.finish(ctx, draft{fields: fields, conditions: conditions}, healthy, health.Progress(healthy, ""))
	if err := w.store(ctx, d, true); err != nil && !apierrors.IsNotFound(err) {
		w.recordRejection(err)
		return Conclude(ResultDeleting, fmt.Errorf("cannot set the Ready condition to Deleting: %w", err))
	}
	return Outcome{Result: ResultDeleting}
}

// desiredStatus combines the pipeline's status with the fields and conditions that the operator sets.
func (w *writer) desiredStatus(ctx context.Context) draft {
	x := w.client.XR.Latest
	legacy := w.client.XR.Job().Scope == v1.ScopeLegacyCluster
	fields, previous := w.owned()
	published, isPublished := fields[cluster.FieldConnectionDetails]
	if w.Results.Complete {
		fields = map[string]any{}
		maps.Copy(fields, w.Desired.Status.Fields)
	}
	switch {
	case w.Results.Published:
		fields[cluster.FieldConnectionDetails] = map[string]any{"lastPublishedTime": w.Now.UTC().Format(time.RFC3339)}
	case isPublished && legacy:
		fields[cluster.FieldConnectionDetails] = published
	}
	handled := x.ReconcileRequestedAt()
	if apierror.IsWatchStarting(w.Failure) { // The request stays pending.
		handled = x.LastHandledReconcileAt()
	}
	if handled != "" {
		fields["lastHandledReconcileAt"] = handled
	}
	if legacy { // Like the conditions themselves, the types that earlier reconciles listed are kept.
		listed, _, _ := unstructured.NestedStringSlice(x.Object, "status", "claimConditionTypes")
		identity.AddClaimConditionTypes(fields, append(listed, w.Desired.Pipeline.ClaimConditionTypes...))
	}
	d := draft{fields: fields, conditions: w.conditions(ctx, previous)}
	healthy, progress, expires := w.assessHealth(d.conditions)
	d.healthExpires = expires
	return w.finish(ctx, d, healthy, progress)
}

// owned returns the status fields and, separately, the conditions that the operator's field
// manager owns. System conditions are always included, even if Crossplane set them before a
// migration.
func (w *writer) owned() (fields map[string]any, conditions []commonv1.Condition) {
	fields = w.client.XR.OwnedStatus()
	if fields == nil {
		fields = map[string]any{}
	}
	owned, _ := fields["conditions"].([]any)
	for _, c := range w.client.XR.Latest.Conditions() {
		sameType := func(o any) bool {
			m, ok := o.(map[string]any)
			return ok && m["type"] == c.Type
		}
		if commonv1.IsSystemConditionType(c.Type) || slices.ContainsFunc(owned, sameType) {
			conditions = append(conditions, c)
		}
	}
	delete(fields, "conditions")
	return fields, conditions
}

// finish adds the health to the conditions, and stores them, their generation, the holds and the records in the fields.
func (w *writer) finish(ctx context.Context, d draft, healthy, progress commonv1.Condition) draft {
	x := w.client.XR.Latest
	d.conditions = slices.DeleteFunc(replaceConditions(d.conditions, healthy), commonv1.Condition.IsProgress)
	if progress.Type != "" {
		d.conditions = append(d.conditions, progress)
	}
	for i, c := range d.conditions { // Functions choose messages, reasons and resource names.
		d.conditions[i].Reason, d.conditions[i].Message = textlimit.Escape(c.Reason), textlimit.Escape(c.Message)
	}
	list := make([]any, 0, len(d.conditions))
	for _, c := range withTransitionTimes(d.conditions, x.Conditions(), w.Now) {
		fields, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&c) // Converting a Condition cannot fail.
		list = append(list, fields)
	}
	d.fields["conditions"] = list
	xr.SetHolds(d.fields, w.holds())
	xr.SetRecords(d.fields, w.records(healthy))

	xrd := &v1.CompositeResourceDefinition{}
	if err := w.client.Cache.Get(ctx, client.ObjectKey{Name: w.client.XR.Job().Definition}, xrd, client.UnsafeDisableDeepCopy); err != nil {
		return d // The XRD was deleted, so the controller is about to stop.
	}
	d.ownsGeneration = xcrd.DefinesObservedGeneration(xrd)
	if !d.ownsGeneration {
		x.SetObservedGeneration(d.fields, healthy.ObservedGeneration)
	}
	return d
}

// records returns the XR's next records. An incomplete pipeline leaves the deletions and the places unchanged, and the
// revision changes only once the XR's reference has.
func (w *writer) records(healthy commonv1.Condition) xr.Records {
	x := w.client.XR.Latest
	r := x.Records()
	r.ProtectedData = w.ProtectedData
	if last := findCondition(x.Conditions(), commonv1.TypeHealthy); last != nil && losesHealth(*last, healthy) {
		r.HealthLostAt = metav1.NewMicroTime(w.Now)
	}
	if selected := w.Selection.Revision; selected != nil && selected.Name == x.CompositionRevisionRef() {
		r.Revision = w.Selection.Record
	}
	r.PassedOn = 0
	if w.Failure != nil && w.Results.ReachedNestedXRs() && w.HasNestedXRs() {
		r.PassedOn = w.reconciledGeneration()
	}
	if w.Plan.Deletions == nil {
		return r
	}
	l := hold.Listing{Stored: r.Deletions, Decision: w.Plan.Deletions.Decision, GracePeriod: w.Job.GracePeriod}
	for _, o := range w.Observed.Own() {
		if !o.IsTerminating() && !w.Results.HasDeleted(o) {
			l.Remaining = append(l.Remaining, o.Object)
		}
	}
	r.Deletions = l.Deletions()
	r.SetPlaces(identity.Places(&w.Observed.State, w.Plan.Apply))
	return r
}

// holds returns the value of status.deletionHolds. An incomplete pipeline leaves it unchanged.
func (w *writer) holds() (holds []xr.Hold) {
	switch deletions := w.Plan.Deletions; {
	case deletions == nil && w.client.XR.Before.IsDeleting():
		return nil
	case deletions == nil:
		return w.client.XR.Latest.Holds()
	case deletions.Hold != nil:
		holds = append(holds, *deletions.Hold)
	}
	listed := 0
	for _, nested := range w.Plan.Deletions.Nested {
		for _, held := range nested.Holds() {
			listed += len(held.Resources)
			if listed <= hold.MaxListed {
				holds = append(holds, held)
			}
		}
	}
	return holds
}
