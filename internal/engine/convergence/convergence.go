// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package convergence reports whether the dependency trackers of a shard cover all of its XRs.
package convergence

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
)

// pollInterval is how often a leader checks whether its trackers have converged.
const pollInterval = 100 * time.Millisecond

// State reports whether the trackers have been rebuilt since this replica was elected, and since an
// XRD last moved to its shard. New XRs do not reset it, because that would disclose when other
// tenants create them. It is safe for concurrent use.
type State struct {
	engine Engine
	// requested counts the rebuilds, and finished is its value when the trackers last converged.
	requested, finished atomic.Int64
	pending             chan struct{}
}

// Setup adds a State to the manager, whose cache must hold XRDs.
func Setup(ctx context.Context, mgr manager.Manager, self shard.Name, e Engine) (*State, error) {
	c := &State{engine: e, pending: make(chan struct{}, 1)}
	c.reset()
	xrds, err := mgr.GetCache().GetInformer(ctx, &v1.CompositeResourceDefinition{}, cache.BlockUntilSynced(false))
	if err != nil {
		return nil, fmt.Errorf("cannot watch XRDs: %w", err)
	}
	isAssigned := func(xrd any) bool { return shard.Assigned(xrd.(*v1.CompositeResourceDefinition)) == self }
	_, err = xrds.AddEventHandler(toolscache.ResourceEventHandlerFuncs{UpdateFunc: func(old, current any) {
		if isAssigned(current) && !isAssigned(old) {
			c.reset()
		}
	}})
	if err != nil {
		return nil, fmt.Errorf("cannot watch XRDs: %w", err)
	}
	return c, mgr.Add(c)
}

func (c *State) reset() {
	c.requested.Add(1)
	select {
	case c.pending <- struct{}{}:
	default:
	}
}

// IsConverged reports whether the last rebuild has finished.
func (c *State) IsConverged() bool { return c.finished.Load() == c.requested.Load() }

// Start implements manager.Runnable.
func (c *State) Start(ctx context.Context) error {
	allTracked := func(ctx context.Context) (bool, error) { return c.engine.allTracked(ctx), nil }
	for {
		select {
		case <-c.pending:
		case <-ctx.Done():
			return nil
		}
		requested := c.requested.Load()
		if wait.PollUntilContextCancel(ctx, pollInterval, true, allTracked) == nil {
			c.finished.Store(requested)
		}
	}
}

// allTracked reports whether every XR and claim has finished its first reconcile.
func (e Engine) allTracked(ctx context.Context) bool {
	t, err := e.Topology(ctx)
	awaitsHandoff := func(xrd v1.CompositeResourceDefinition) bool {
		return shard.Assigned(&xrd) == t.Self && !t.Self.Owns(&xrd)
	}
	if err != nil || slices.ContainsFunc(t.XRDs, awaitsHandoff) || !e.allStarted(ctx) {
		return false
	}
	controllers := slices.Concat(e.Controllers(engine.RoleComposite), e.Controllers(engine.RoleClaim))
	return !slices.ContainsFunc(controllers, func(c *engine.Controller) bool {
		total, tracked := c.Counts()
		return c.Informer() == nil || tracked < total
	})
}

// Engine wraps the engine to account for XRDs whose controllers have not started.
type Engine struct {
	*engine.Engine

	Topology shard.TopologyFunc
}

// allStarted returns false while an established XRD of this
// shard has no controller, as during startup and on standby replicas.
func (e Engine) allStarted(ctx context.Context) bool {
	t, err := e.Topology(ctx)
	if err != nil {
		return false
	}
	return e.AllReconciled() && !slices.ContainsFunc(t.XRDs, func(xrd v1.CompositeResourceDefinition) bool {
		_, runs := e.Controller(engine.CompositeID(xrd.Name))
		c := xrd.Status.GetCondition(commonv1.TypeEstablished)
		needsController := c.Status == corev1.ConditionTrue || c.Reason == commonv1.ReasonChangeRefused
		return !runs && t.Self.Owns(&xrd) && needsController
	})
}
