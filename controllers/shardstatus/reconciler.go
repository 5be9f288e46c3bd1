// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package shardstatus reports on each XRD whether its shard is reconciling it. It runs in the default
// shard, because a shard that is down cannot report that itself. No handoff depends on it.
package shardstatus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/shard"
)

// TypeShardReady indicates whether an XRD's shard is running and holds it. XRDs that the default
// shard owns do not have this condition.
const TypeShardReady = "ShardReady"

// Reasons of the TypeShardReady condition.
const (
	ReasonShardRunning      = "ShardRunning"
	ReasonShardNotRunning   = "ShardNotRunning"
	ReasonInvalidShard      = "InvalidShard"
	ReasonWaitingForHandoff = "WaitingForHandoff"
)

const (
	minRetryDelay = 100 * time.Millisecond
	maxRetryDelay = 30 * time.Second
)

type reconciler struct {
	client    client.Client
	namespace string
	metrics   *Metrics
	// running holds the state of each shard that has XRDs, for the metrics. The map is immutable.
	running atomic.Pointer[map[shard.Name]bool]
}

// Setup adds the controller to the manager, whose cache must hold the shards' Leases in the namespace.
func Setup(mgr ctrl.Manager, namespace string, metrics *Metrics) error {
	r := &reconciler{client: mgr.GetClient(), namespace: namespace, metrics: metrics}
	r.running.Store(&map[shard.Name]bool{shard.Default: true})
	enqueue := handler.EnqueueRequestsFromMapFunc(func(context.Context, client.Object) []reconcile.Request {
		return []reconcile.Request{{}}
	})
	err := ctrl.NewControllerManagedBy(mgr).
		Named("shardstatus").
		Watches(&v1.CompositeResourceDefinition{}, enqueue).
		Watches(&coordinationv1.Lease{}, enqueue).
		WithOptions(controller.Options{
			RateLimiter: workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](minRetryDelay, maxRetryDelay),
		}).
		Complete(patch.RequeueStale(r))
	if err != nil {
		return fmt.Errorf("cannot set up the shard status controller: %w", err)
	}
	return mgr.Add(manager.RunnableFunc(r.exportMetrics))
}

// Reconcile updates all XRDs, and requeues for the next Lease expiry, which causes no event.
func (r *reconciler) Reconcile(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
	var xrds v1.CompositeResourceDefinitionList
	if err := r.client.List(ctx, &xrds, client.UnsafeDisableDeepCopy); err != nil {
		return reconcile.Result{}, fmt.Errorf("cannot list XRDs: %w", err)
	}
	var result reconcile.Result
	running := map[shard.Name]bool{}
	for _, name := range shard.Names(xrds.Items) {
		lease := &coordinationv1.Lease{}
		if err := r.client.Get(ctx, r.leaseKey(name), lease); client.IgnoreNotFound(err) != nil {
			return reconcile.Result{}, fmt.Errorf("cannot get the Lease of shard %q: %w", name, err)
		}
		remaining := time.Until(shard.Expiry(lease))
		running[name] = remaining > 0 || name == shard.Default
		if remaining > 0 && (result.IsZero() || remaining < result.RequeueAfter) {
			result.RequeueAfter = remaining
		}
	}
	r.running.Store(&running)
	var err error
	for i := range xrds.Items {
		err = errors.Join(err, r.update(ctx, &xrds.Items[i], running))
	}
	if err != nil {
		return reconcile.Result{}, err
	}
	return result, nil
}

func (r *reconciler) leaseKey(name shard.Name) client.ObjectKey {
	return client.ObjectKey{Namespace: r.namespace, Name: name.LeaseName()}
}

// update patches the XRD's condition if it changed. It does not modify cached.
func (r *reconciler) update(ctx context.Context, cached *v1.CompositeResourceDefinition, running map[shard.Name]bool) error {
	want := r.condition(cached, running)
	if have := cached.Status.GetCondition(TypeShardReady); have.Reason == want.Reason && have.Message == want.Message {
		return nil
	}
	xrd := cached.DeepCopy()
	if want.Type == "" {
		xrd.Status.Conditions = slices.DeleteFunc(xrd.Status.Conditions, func(c commonv1.Condition) bool { return c.Type == TypeShardReady })
	} else {
		xrd.Status.SetConditions(want)
	}
	return patch.Status(ctx, r.client, cached, xrd) // The lock protects the handoff record in the same list.
}

// condition returns the zero value if the XRD should not have the condition.
func (r *reconciler) condition(xrd *v1.CompositeResourceDefinition, running map[shard.Name]bool) commonv1.Condition {
	name := shard.Assigned(xrd)
	switch err := name.Validate(); {
	case shard.Default.Owns(xrd):
		return commonv1.Condition{}
	case err != nil:
		return commonv1.False(TypeShardReady, ReasonInvalidShard, fmt.Sprintf("correct the label %s: %s", shard.Label, err))
	case !running[name]:
		return commonv1.False(TypeShardReady, ReasonShardNotRunning, fmt.Sprintf(
			"no replica of shard %q has acquired Lease %q, so this XRD and its XRs are neither reconciled nor deleted: "+
				"run the operator with --shard=%[1]s, or change the label %[3]s", name, r.leaseKey(name), shard.Label))
	case !name.Owns(xrd):
		return commonv1.False(TypeShardReady, ReasonWaitingForHandoff, fmt.Sprintf(
			"shard %q starts after the previous shard has released this XRD or lost its Lease", name))
	}
	return commonv1.True(TypeShardReady, ReasonShardRunning).WithMessage(fmt.Sprintf("shard %q reconciles this XRD", name))
}
