// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package definition

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
)

const (
	// drainTimeout keeps a hung function from blocking a handoff.
	drainTimeout = 15 * time.Second
	// leaseRecheck is how often a shard that waits for a release reads the holder's Lease.
	leaseRecheck = time.Second
)

// Steps of a handoff, as metric labels.
const (
	stepRelease  = "release"
	stepAcquire  = "acquire"
	stepTakeover = "takeover"
)

// Metrics counts the handoffs of XRDs between shards.
type Metrics struct{ handoffs *prometheus.CounterVec }

// NewMetrics registers the metrics with r, unless r is nil.
func NewMetrics(r prometheus.Registerer) *Metrics {
	handoffs := promauto.With(r).NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_shard_handoffs_total",
		Help: "XRDs that this shard released, acquired after a release, or took over after a Lease expired.",
	}, []string{"step"})
	for _, step := range []string{stepRelease, stepAcquire, stepTakeover} {
		handoffs.WithLabelValues(step)
	}
	return &Metrics{handoffs: handoffs}
}

// ShardConfig describes the shard that the controller runs in. All fields are required.
type ShardConfig struct {
	Name shard.Name
	// Namespace holds the Leases of all shards.
	Namespace string
	// LeaseDuration is assumed for a shard whose Lease does not exist.
	LeaseDuration time.Duration
	// CatchUp waits until the caches reflect the writes of an XRD's previous holder.
	CatchUp func(context.Context)
}

// handoff ensures that at most one shard runs the controllers of an XRD. Each step is one status
// patch with an optimistic lock, so it fails if the label or the holder changed since they were
// read. It is safe for concurrent use for different XRDs.
type handoff struct {
	ShardConfig

	client  client.Client
	live    client.Reader
	engine  Engine
	clock   clock.PassiveClock
	metrics *Metrics

	// verified maps the name of an XRD to its UID once the API server has shown ownership.
	verified sync.Map
	// waiting maps the name of an XRD to the leaseObservation of its holder.
	waiting sync.Map
}

// A leaseObservation records when this process first read a version of a shard's Lease.
type leaseObservation struct {
	shard   shard.Name
	version string // empty if the Lease does not exist
	since   time.Time
}

// sync reports whether this shard may reconcile the XRD. If not, it advances any handoff.
func (h *handoff) sync(ctx context.Context, xrd *v1.CompositeResourceDefinition) (owned bool, result reconcile.Result, err error) {
	switch h.Name {
	case shard.Holder(xrd):
		if h.Name.Owns(xrd) {
			return h.verify(ctx, xrd)
		}
		err = h.release(ctx, xrd)
	case shard.Assigned(xrd):
		h.removeControllers(xrd.Name)
		result, err = h.acquire(ctx, xrd)
	default:
		h.removeControllers(xrd.Name)
		h.waiting.Delete(xrd.Name)
	}
	return false, result, err
}

// verify reads the XRD once from the API server, because the cache may predate a takeover. No
// later takeover is possible while this process holds the shard's Lease.
func (h *handoff) verify(ctx context.Context, xrd *v1.CompositeResourceDefinition) (bool, reconcile.Result, error) {
	if uid, _ := h.verified.Load(xrd.Name); uid == xrd.UID {
		return true, reconcile.Result{}, nil
	}
	live := &v1.CompositeResourceDefinition{}
	err := h.live.Get(ctx, client.ObjectKeyFromObject(xrd), live)
	if client.IgnoreNotFound(err) != nil {
		return false, reconcile.Result{}, fmt.Errorf("cannot verify the shard of XRD %q: %w", xrd.Name, err)
	}
	if live.Name == "" || live.UID != xrd.UID || !h.Name.Owns(live) {
		return false, reconcile.Result{RequeueAfter: leaseRecheck}, nil
	}
	h.waiting.Delete(xrd.Name)
	h.verified.Store(xrd.Name, xrd.UID)
	return true, reconcile.Result{}, nil
}

// release drains the controllers, but keeps their state in case the label is changed back first.
func (h *handoff) release(ctx context.Context, xrd *v1.CompositeResourceDefinition) error {
	drainCtx, cancel := context.WithTimeout(ctx, drainTimeout)
	defer cancel()
	// In sequence, a slow claim would use up the timeout while XR reconciles keep starting.
	var draining sync.WaitGroup
	draining.Go(func() { h.engine.Drain(drainCtx, engine.ClaimID(xrd.Name)) })
	h.engine.Drain(drainCtx, engine.CompositeID(xrd.Name))
	draining.Wait()
	return h.record(ctx, xrd, stepRelease, h.Name.Release)
}

// acquire records this shard as the holder if the XRD was released or its holder's Lease expired.
// The resulting XRD event starts the controllers.
func (h *handoff) acquire(ctx context.Context, xrd *v1.CompositeResourceDefinition) (reconcile.Result, error) {
	step := stepAcquire
	if shard.Holder(xrd) != "" {
		if expired, err := h.holderExpired(ctx, xrd); !expired {
			return reconcile.Result{RequeueAfter: leaseRecheck}, err
		}
		step = stepTakeover
	}
	if xrd.Status.Controllers.CompositeResourceType.Kind != "" {
		h.CatchUp(ctx)
	}
	return reconcile.Result{}, h.record(ctx, xrd, step, h.Name.Acquire)
}

// holderExpired reports whether the holder's Lease has not changed for its duration. Like leader
// election, it uses only the local clock. A missing Lease must stay missing, because a running
// shard would recreate it.
func (h *handoff) holderExpired(ctx context.Context, xrd *v1.CompositeResourceDefinition) (bool, error) {
	holder := shard.Holder(xrd)
	lease := &coordinationv1.Lease{}
	requested := h.clock.Now()
	err := h.live.Get(ctx, client.ObjectKey{Namespace: h.Namespace, Name: holder.LeaseName()}, lease)
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("cannot get the Lease of shard %q, which has acquired XRD %q: %w", holder, xrd.Name, err)
	}
	stored, _ := h.waiting.Load(xrd.Name)
	last, _ := stored.(leaseObservation)
	if last.shard != holder || last.version != lease.ResourceVersion {
		h.waiting.Store(xrd.Name, leaseObservation{shard: holder, version: lease.ResourceVersion, since: h.clock.Now()})
		return false, nil
	}
	return requested.Sub(last.since) >= cmp.Or(shard.LeaseDuration(lease), h.LeaseDuration), nil
}

func (h *handoff) record(ctx context.Context, xrd *v1.CompositeResourceDefinition, step string, change func(*v1.CompositeResourceDefinition)) error {
	before := xrd.DeepCopy()
	change(xrd)
	if err := patch.Status(ctx, h.client, before, xrd); err != nil {
		return fmt.Errorf("cannot record handoff step %q: %w", step, err)
	}
	h.metrics.handoffs.WithLabelValues(step).Inc()
	log.FromContext(ctx).Info("Recorded a handoff step", "step", step, "shard", h.Name, "assignedShard", shard.Assigned(xrd))
	return nil
}

// removeControllers drops the controllers and trackers of an XRD that this shard no longer holds.
func (h *handoff) removeControllers(xrd string) {
	if _, ran := h.verified.LoadAndDelete(xrd); ran {
		h.engine.Remove(engine.ClaimID(xrd))
		h.engine.Remove(engine.CompositeID(xrd))
	}
}

// forget drops the state of a deleted XRD.
func (h *handoff) forget(xrd string) {
	h.verified.Delete(xrd)
	h.waiting.Delete(xrd)
}
