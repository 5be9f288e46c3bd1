// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package resolver

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	pkggraph "github.com/crosswatch-io/crosswatch/internal/xpkg/graph"
	pkglock "github.com/crosswatch-io/crosswatch/internal/xpkg/lock"
)

// lockReconciler maintains the Lock's finalizer and condition.
type lockReconciler struct {
	Config
	results *results
}

// Reconcile implements reconcile.Reconciler.
func (r *lockReconciler) Reconcile(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
	lock := &pkgv1beta1.Lock{}
	if err := r.Client.Get(ctx, lockKey, lock); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	if err := r.prune(ctx, lock); err != nil {
		return reconcile.Result{}, fmt.Errorf("cannot update the Lock: %w", err)
	}
	return reconcile.Result{}, r.updateStatus(ctx, lock)
}

// prune removes the entries of revisions that no longer exist, as after a restore or a forced
// deletion, and keeps the finalizer only while entries remain.
func (r *lockReconciler) prune(ctx context.Context, lock *pkgv1beta1.Lock) error {
	before := lock.DeepCopy()
	lock.Packages = nil
	for _, entry := range before.Packages {
		revision, err := pkglock.Revision(ctx, r.Client, entry)
		if revision == nil {
			revision, err = pkglock.Revision(ctx, r.Live, entry)
		}
		if err != nil {
			return err
		}
		if revision != nil {
			lock.Packages = append(lock.Packages, entry)
		}
	}
	if len(lock.Packages) == 0 {
		controllerutil.RemoveFinalizer(lock, pkgv1beta1.FinalizerLock)
	} else if lock.DeletionTimestamp == nil {
		controllerutil.AddFinalizer(lock, pkgv1beta1.FinalizerLock)
	}
	return patch.Changes(ctx, r.Client, before, lock)
}

func (r *lockReconciler) updateStatus(ctx context.Context, lock *pkgv1beta1.Lock) error {
	graph, err := pkglock.Graph(ctx, r.Client, lock.Packages)
	if err != nil {
		return err
	}
	before := lock.DeepCopy()
	setResolved(lock, graph, r.results.snapshot())
	return patch.Status(ctx, r.Client, before, lock)
}

// setResolved sets the Resolved condition from the graph and the problems of its sources.
func setResolved(lock *pkgv1beta1.Lock, graph *pkggraph.Graph, bySource map[string]string) {
	if len(lock.Packages) == 0 {
		lock.Status.Conditions = nil
		return
	}
	problems := graph.Cycles()
	unsatisfied := graph.Unsatisfied()
	current := lock.Status.GetCondition(commonv1.TypeResolved)
	reported := strings.Split(current.Message, "\n")
	for _, source := range unsatisfied {
		prefix := source + ": "
		i := slices.IndexFunc(reported, func(line string) bool { return strings.HasPrefix(line, prefix) })
		switch {
		case bySource[source] != "":
			problems = append(problems, prefix+strings.ReplaceAll(bySource[source], "\n", " "))
		case i >= 0:
			// Keep the previous result until there is a new one, so that a restart writes nothing.
			problems = append(problems, reported[i])
		default:
			problems = append(problems, prefix+"selecting a version")
		}
	}
	if more := len(problems) - pkglock.MaxProblems; more > 0 {
		problems = append(problems[:pkglock.MaxProblems], fmt.Sprintf("and %d more", more))
	}
	condition := commonv1.True(commonv1.TypeResolved, commonv1.ReasonDependencyResolutionSucceeded)
	if len(problems) > 0 {
		condition = commonv1.False(commonv1.TypeResolved, commonv1.ReasonDependencyResolutionFailed, strings.Join(problems, "\n"))
	}
	lock.Status.SetConditions(condition.WithObservedGeneration(lock.Generation))
}
