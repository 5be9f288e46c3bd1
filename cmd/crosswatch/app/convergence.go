// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/shard"
)

// convergenceInterval is how often a leader checks whether its trackers have converged.
const convergenceInterval = 100 * time.Millisecond

// convergence reports whether the trackers have been rebuilt since this replica was elected, and
// since an XRD last moved to its shard. New XRs do not reset it, because that would disclose when
// other tenants create them.
type convergence struct {
	allTracked func(context.Context) bool
	// requested counts the rebuilds, and finished is its value when the trackers last converged.
	requested, finished atomic.Int64
	pending             chan struct{}
}

func (op *operator) addConvergence(ctx context.Context) (*convergence, error) {
	c := &convergence{allTracked: op.allTracked, pending: make(chan struct{}, 1)}
	c.reset()
	xrds, err := op.mgr.GetCache().GetInformer(ctx, &v1.CompositeResourceDefinition{}, cache.BlockUntilSynced(false))
	if err != nil {
		return nil, fmt.Errorf("cannot watch XRDs: %w", err)
	}
	isAssigned := func(xrd any) bool { return shard.Assigned(xrd.(*v1.CompositeResourceDefinition)) == op.options.Shard }
	_, err = xrds.AddEventHandler(toolscache.ResourceEventHandlerFuncs{UpdateFunc: func(old, current any) {
		if isAssigned(current) && !isAssigned(old) {
			c.reset()
		}
	}})
	if err != nil {
		return nil, fmt.Errorf("cannot watch XRDs: %w", err)
	}
	return c, op.mgr.Add(c)
}

func (c *convergence) reset() {
	c.requested.Add(1)
	select {
	case c.pending <- struct{}{}:
	default:
	}
}

func (c *convergence) isConverged() bool { return c.finished.Load() == c.requested.Load() }

// Start implements manager.Runnable.
func (c *convergence) Start(ctx context.Context) error {
	allTracked := func(ctx context.Context) (bool, error) { return c.allTracked(ctx), nil }
	for {
		select {
		case <-c.pending:
		case <-ctx.Done():
			return nil
		}
		if requested := c.requested.Load(); wait.PollUntilContextCancel(ctx, convergenceInterval, true, allTracked) == nil {
			c.finished.Store(requested)
		}
	}
}

// allTracked reports whether every XR and claim has finished its first reconcile.
func (op *operator) allTracked(ctx context.Context) bool {
	t, err := op.topology(ctx)
	awaitsHandoff := func(xrd v1.CompositeResourceDefinition) bool {
		return shard.Assigned(&xrd) == t.Self && !t.Self.Owns(&xrd)
	}
	if err != nil || slices.ContainsFunc(t.XRDs, awaitsHandoff) || !(trackerReadiness{op.engine, op.topology}).AllReconciled(ctx) {
		return false
	}
	controllers := slices.Concat(op.engine.Controllers(engine.RoleComposite), op.engine.Controllers(engine.RoleClaim))
	return !slices.ContainsFunc(controllers, func(c *engine.Controller) bool {
		total, tracked := c.Counts()
		return c.Informer() == nil || tracked < total
	})
}
