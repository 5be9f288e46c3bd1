// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build soak

package engine

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"sync"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework/watchserver"
	"github.com/crosswatch-io/crosswatch/test/soak"
)

// sweepInterval is short, so that sweeps often race with new references.
const sweepInterval = 100 * time.Millisecond

// verifyInterval exceeds the event delivery latency at the highest rate of changes.
const verifyInterval = 3 * time.Second

// operator is a real engine with a controller for each kind of XR.
type operator struct {
	engine     *engine.Engine
	reconciler func(*engine.Controller) reconcile.Reconciler
	stop       func() error
}

// startOperator starts an operator with empty trackers.
func startOperator(
	server *watchserver.Server, metrics *engine.Metrics, log logr.Logger, reconciler func(*engine.Controller) reconcile.Reconciler,
) (*operator, error) {
	cfg := server.Config()
	httpClient, err := rest.HTTPClientFor(cfg)
	if err != nil {
		return nil, err
	}
	disco, err := discovery.NewDiscoveryClientForConfigAndClient(cfg, httpClient)
	if err != nil {
		return nil, err
	}
	clients, err := store.NewClients(cfg, httpClient, store.DefaultMaxDecodedBytes)
	if err != nil {
		return nil, err
	}
	e := engine.New(engine.Config{
		Clients: clients, Discovery: disco, Trackers: dependency.NewRegistry(), SweepInterval: sweepInterval,
		FailureTolerance: engine.DefaultFailureTolerance, VerifyInterval: verifyInterval, Metrics: metrics, Log: log,
	})
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- e.Run(ctx) }()
	o := &operator{engine: e, reconciler: reconciler, stop: func() error {
		cancel()
		err := <-done
		httpClient.CloseIdleConnections()
		return err
	}}
	for _, kind := range soak.XRKinds {
		if err := o.start(kind); err != nil {
			return nil, errors.Join(err, o.stop())
		}
	}
	return o, nil
}

// start runs the controller of a kind of XR.
func (o *operator) start(kind string) error {
	_, err := o.engine.Start(engine.CompositeID(kind), engine.ControllerOptions{
		Kind:                    soak.GVK(kind),
		Hash:                    xr.ChangeHash,
		MaxConcurrentReconciles: 8,
		// Nothing is retried: see reconciler.
		RateLimiter: workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](time.Hour, time.Hour),
		Reconciler:  o.reconciler,
	})
	return err
}

// notifyChanged simulates the operator's CRD and RBAC event handlers.
func (o *operator) notifyChanged() {
	for _, kind := range soak.AllKinds() {
		o.engine.KindChanged(schema.GroupResource{Group: soak.GVK(kind).Group, Resource: soak.Resource(kind)})
	}
	o.engine.RBACChanged()
}

// ordering determines whether a reconcile records a dependency before or after reading it.
type ordering interface {
	require(context.Context, *engine.Controller, *scope, dependency.Reference) ([]*unstructured.Unstructured, error)
}

// conflictRetryDelay is the requeue delay after a conflict on the XR.
const conflictRetryDelay = 100 * time.Millisecond

// reconciler mimics the composer: it records dependencies before it reads or writes, and skips
// no-op writes. It requeues only after a conflict.
type reconciler struct {
	controller *engine.Controller
	server     *watchserver.Server
	digests    *sync.Map // digests of soak.SilentKind XRs, by UID
	ordering   ordering
}

// scope holds the state of one reconcile.
type scope struct {
	handle   *engine.Reconcile
	xr       *unstructured.Unstructured
	plan     soak.Plan
	required []dependency.Requirement
	composed []dependency.Reference
}

func (r *reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	handle := r.controller.Begin(req.NamespacedName)
	xr, fresh := handle.Object()
	if !fresh {
		return reconcile.Result{}, nil
	}
	handle.Cause()
	if xr == nil {
		handle.Forget()
		return reconcile.Result{}, nil
	}
	x := &scope{handle: handle, xr: xr, plan: soak.PlanOf(xr)}
	digest, err := x.plan.Digest(func(ref dependency.Reference) ([]*unstructured.Unstructured, error) {
		found, err := r.ordering.require(ctx, r.controller, x, ref)
		if err == nil {
			err = x.recordRead(ref, found)
		}
		return found, err
	})
	if err == nil {
		err = r.compose(ctx, x, digest)
	}
	if err != nil {
		handle.Fail()
		digest = soak.ReadFailed
	} else {
		handle.Track(x.composed, x.required)
	}
	if ctx.Err() == nil && apierrors.IsConflict(r.publish(x, digest)) {
		return reconcile.Result{RequeueAfter: conflictRetryDelay}, nil
	}
	return reconcile.Result{}, nil
}

func (s *scope) recordRead(ref dependency.Reference, found []*unstructured.Unstructured) (err error) {
	entries := make([]*store.Entry, len(found))
	for i, obj := range found {
		if entries[i], err = store.NewEntry(obj); err != nil {
			return err
		}
	}
	s.handle.RecordRead(ref, entries...)
	return nil
}

// requirement returns the next requirement of the only pipeline step.
func (s *scope) requirement(ref dependency.Reference) dependency.Requirement {
	return dependency.Requirement{Step: "look", Name: strconv.Itoa(len(s.required)), From: dependency.Resources, Reference: ref}
}

// read returns the cached objects that match the reference.
func read(informer *store.Informer, ref dependency.Reference) []*unstructured.Unstructured {
	if ref.Name == "" {
		return informer.List(ref.Namespace, ref.Labels)
	}
	if obj := informer.Get(ref.Namespace, ref.Name); obj != nil {
		return []*unstructured.Unstructured{obj}
	}
	return nil
}

// compose writes the digest to the XR's composed resources.
func (r *reconciler) compose(ctx context.Context, x *scope, digest string) error {
	for _, name := range composedOf(x.xr, x.plan) {
		ref := dependency.Reference{GVK: soak.GVK(soak.ComposedKind), Namespace: x.xr.GetNamespace(), Name: name}
		informer, err := x.handle.Depend(ctx, ref)
		if err != nil {
			return err
		}
		x.composed = append(x.composed, ref)
		entry := informer.Entry(ref.Namespace, ref.Name)
		x.handle.RecordRead(ref, entry)
		live := entry.Object()
		if live != nil && soak.ValueOf(live) == digest {
			continue
		}
		if _, _, err := r.server.Put(soak.NewObject(soak.ComposedKind, ref.Namespace, ref.Name, nil, digest, "")); err != nil {
			return err
		}
	}
	return nil
}

// publish writes the digest to the XR's status or, for soak.SilentKind, to r.digests.
func (r *reconciler) publish(x *scope, digest string) error {
	xr := x.xr
	if xr.GetKind() == soak.SilentKind {
		r.digests.Store(xr.GetUID(), digest)
		return nil
	}
	if digest == soak.DigestOf(xr) {
		return nil
	}
	updated := &unstructured.Unstructured{Object: maps.Clone(xr.Object)}
	updated.Object["metadata"] = maps.Clone(xr.Object["metadata"].(map[string]any))
	updated.Object["status"] = map[string]any{"digest": digest}
	stored, _, err := r.server.Put(updated)
	if err != nil {
		return err
	}
	x.handle.Wrote(stored)
	return nil
}

// composedOf returns the names of an XR's composed resources. A recreated XR adopts those of its
// predecessor.
func composedOf(xr *unstructured.Unstructured, p soak.Plan) []string {
	var out []string
	for i := range p.Composes {
		out = append(out, fmt.Sprintf("%s-%s-%d", xr.GetKind(), xr.GetName(), i))
	}
	return out
}
