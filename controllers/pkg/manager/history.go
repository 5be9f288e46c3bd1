// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package manager

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	pkgreconcile "github.com/crosswatch-io/crosswatch/internal/xpkg/reconcile"
)

// activate deactivates the other revisions and then, unless activation is manual, activates current.
func (r *reconciler) activate(ctx context.Context, pkg pkgv1.Package, current pkgv1.Revision, others []pkgv1.Revision) error {
	if err := r.setState(ctx, pkg, pkgv1.RevisionInactive, without(others, servingPredecessor(current, others))...); err != nil {
		return err
	}
	if !isAutomatic(pkg) {
		return nil
	}
	return r.setState(ctx, pkg, pkgv1.RevisionActive, current)
}

// servingPredecessor returns the FunctionRevision that must stay active because current cannot serve
// calls yet, or nil. others must be in ascending order.
func servingPredecessor(current pkgv1.Revision, others []pkgv1.Revision) pkgv1.Revision {
	if isServing(current) {
		return nil
	}
	for _, revision := range slices.Backward(others) {
		if isServing(revision) {
			return revision
		}
	}
	return nil
}

func (r *reconciler) setState(ctx context.Context, pkg pkgv1.Package, state pkgv1.RevisionDesiredState, revisions ...pkgv1.Revision) error {
	for _, revision := range revisions {
		if revision.CommonSpec().DesiredState == state {
			continue
		}
		if err := patch.Object(ctx, r.Client, revision, func() { revision.CommonSpec().DesiredState = state }); err != nil {
			return fmt.Errorf("cannot set %s to %s: %w", describe(revision), state, err)
		}
		pkgreconcile.Event(r.Events, pkg, corev1.EventTypeNormal, ReasonTransition, fmt.Sprintf("Set %s to %s", describe(revision), state))
	}
	return nil
}

// prune deletes the revisions that exceed the history limit, and returns the delay until it must be
// called again, or zero.
func (r *reconciler) prune(ctx context.Context, pkg pkgv1.Package, current pkgv1.Revision, others []pkgv1.Revision) (time.Duration, error) {
	for _, revision := range without(excessRevisions(pkg, others), lastInstalled(current, others)) {
		if delay := function.RemainingDrain(revision, r.Clock.Now()); r.HasRuntime && delay > 0 {
			return delay, nil
		}
		// The preconditions protect a revision that was activated concurrently.
		observed := client.Preconditions{UID: ptr.To(revision.GetUID()), ResourceVersion: ptr.To(revision.GetResourceVersion())}
		if err := r.Client.Delete(ctx, revision, observed); client.IgnoreNotFound(err) != nil {
			return 0, fmt.Errorf("cannot delete %s: %w", describe(revision), apierror.Stable(err))
		}
		pkgreconcile.Event(r.Events, pkg, corev1.EventTypeNormal, ReasonGarbageCollect, "Deleted "+describe(revision))
	}
	return 0, nil
}

// excessRevisions returns the oldest inactive revisions that exceed the history limit.
func excessRevisions(pkg pkgv1.Package, others []pkgv1.Revision) []pkgv1.Revision {
	limit := ptr.Deref(pkg.CommonSpec().RevisionHistoryLimit, 1)
	if limit <= 0 {
		return nil
	}
	inactive := slices.DeleteFunc(slices.Clone(others), pkgreconcile.IsActive)
	return inactive[:max(0, int64(len(inactive))-limit)]
}

// lastInstalled returns the newest of others that installed objects, or nil once current has
// replaced it. While the package is out of the Lock, only that revision keeps a duplicate package
// from taking its source. others must be in ascending order.
func lastInstalled(current pkgv1.Revision, others []pkgv1.Revision) pkgv1.Revision {
	if pkgreconcile.IsEstablished(current) || len(current.CommonStatus().ObjectRefs) > 0 {
		return nil
	}
	for _, revision := range slices.Backward(others) {
		if len(revision.CommonStatus().ObjectRefs) > 0 {
			return revision
		}
	}
	return nil
}

func isAutomatic(pkg pkgv1.Package) bool {
	return ptr.Deref(pkg.CommonSpec().RevisionActivationPolicy, pkgv1.ActivationAutomatic) == pkgv1.ActivationAutomatic
}

func isServing(revision pkgv1.Revision) bool {
	fn, ok := revision.(*pkgv1.FunctionRevision)
	return ok && pkgreconcile.IsActive(fn) && fn.Status.Endpoint != ""
}
