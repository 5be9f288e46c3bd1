// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composition

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/kube/event"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// ReasonCollectRevision is the reason of the collector's events on a Composition.
const ReasonCollectRevision = "CollectRevision"

const (
	// scanInterval limits how often changes to XRs cause a scan of all cached XRs of their kind.
	scanInterval = time.Second
	// batchSize limits the deletions that rely on one list of XRs.
	batchSize = 20
)

// collector deletes the unused revisions beyond each Composition's history limit.
type collector struct {
	CollectorConfig

	controller *engine.Controller
	states     sync.Map // of *collectorState, by Composition name
}

// collectorState needs no lock, because a Composition is never reconciled twice at once.
type collectorState struct {
	nextScan time.Time
	// due holds the end of each excess revision's grace period.
	due map[types.UID]time.Time
}

// Reconcile implements reconcile.Reconciler.
func (c *collector) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	handle := c.controller.Begin(req.NamespacedName)
	obj, fresh := handle.Object()
	if !fresh {
		return reconcile.Result{}, nil // All Compositions are enqueued when their watch recovers.
	}
	handle.Cause()
	if obj == nil {
		handle.Forget()
		c.states.Delete(req.Name)
		return reconcile.Result{}, nil
	}
	state, _ := c.states.LoadOrStore(req.Name, &collectorState{})
	wait, err := c.sync(ctx, handle, req.Name, state.(*collectorState))
	if apierror.IsWatchStarting(err) {
		err = nil // The watch enqueues the Composition when it has synced.
	}
	if err != nil && !patch.IsStale(err) {
		event.Record(c.Events, obj, corev1.EventTypeWarning, ReasonCollectRevision, "Reconcile", err.Error())
		handle.Finish(engine.Outcome{Result: "failed", Forbidden: apierrors.IsForbidden(err)})
		return reconcile.Result{}, err
	}
	handle.Finish(engine.Outcome{Result: "synced"})
	return reconcile.Result{RequeueAfter: wait}, err
}

// sync makes no request unless the caches show work to do.
func (c *collector) sync(ctx context.Context, handle *engine.Reconcile, name string, state *collectorState) (wait time.Duration, err error) {
	if wait := time.Until(state.nextScan); wait > 0 {
		return wait, nil
	}
	excess, err := c.cachedExcess(ctx, handle, name)
	due, wait := state.schedule(excess, c.GracePeriod)
	if len(due) > 0 {
		err = c.collect(ctx, name, due)
	}
	// Delaying the retry of a failure would count as a success, and reset its backoff.
	if err == nil {
		state.nextScan = time.Now().Add(scanInterval)
	}
	return wait, err
}

// cachedExcess watches the Composition's XRs and claims only while it may have too many revisions.
func (c *collector) cachedExcess(ctx context.Context, handle *engine.Reconcile, name string) ([]v1.CompositionRevision, error) {
	var required []dependency.Requirement
	defer func() { handle.Track(nil, required) }()
	cached := source{cache: c.Client, reader: c.Client, visitXRs: func(ctx context.Context, kind xcrd.Kind, visit func(xr.XR)) error {
		all := dependency.Requirement{From: dependency.Bootstrap, Name: kind.Noun(), Reference: dependency.Reference{GVK: kind.GroupVersionKind()}}
		required = append(required, all)
		informer, err := handle.Require(ctx, all)
		if err != nil {
			return err
		}
		for _, obj := range store.Summaries(informer.UnsortedEntries("", nil)) {
			visit(xr.New(obj, isLegacy(kind)))
		}
		return nil
	}}
	h, err := cached.history(ctx, name)
	if err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return cached.excess(ctx, h)
}

// schedule returns the revisions whose grace period has ended, and the time until the next one ends.
func (s *collectorState) schedule(excess []v1.CompositionRevision, grace time.Duration) (due []types.UID, wait time.Duration) {
	now := time.Now()
	previous := s.due
	s.due = map[types.UID]time.Time{}
	for _, r := range excess {
		at, ok := previous[r.UID]
		if !ok {
			at = now.Add(grace)
		}
		s.due[r.UID] = at
		if left := at.Sub(now); left <= 0 {
			due = append(due, r.UID)
		} else if wait == 0 || left < wait {
			wait = left
		}
	}
	return due, wait
}

// collect deletes those of the due revisions that the API server reports to be in excess. Their
// events enqueue the Composition for the next batch.
func (c *collector) collect(ctx context.Context, name string, due []types.UID) error {
	h, err := c.live().history(ctx, name)
	if err != nil {
		return client.IgnoreNotFound(err)
	}
	excess, err := c.live().excess(ctx, h)
	excess = slices.DeleteFunc(excess, func(r v1.CompositionRevision) bool { return !slices.Contains(due, r.UID) })
	for i := range min(len(excess), batchSize) {
		err = errors.Join(err, c.deleteRevision(ctx, h.composition, &excess[i]))
	}
	return err
}

// deleteRevision deletes a revision unless it has changed, as it does when a revert renumbers it.
func (c *collector) deleteRevision(ctx context.Context, owner *v1.Composition, r *v1.CompositionRevision) error {
	if err := c.Client.Delete(ctx, r, client.Preconditions{UID: &r.UID, ResourceVersion: &r.ResourceVersion}); err != nil {
		return fmt.Errorf("cannot delete revision %q: %w", r.Name, patch.MarkStale(err))
	}
	c.Metrics.deleted.Inc()
	event.Record(c.Events, owner, corev1.EventTypeNormal, ReasonCollectRevision, "Delete", fmt.Sprintf("Deleted the unused revision %q", r.Name))
	return nil
}
