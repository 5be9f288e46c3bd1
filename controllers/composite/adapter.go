// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/selectioncache"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

// controllerAdapter adapts an engine.Controller to xrController.
type controllerAdapter struct {
	*engine.Controller

	barrier    *writeBarrier
	selections *selectioncache.Cache
}

var _ xrController = controllerAdapter{}

func (c controllerAdapter) Begin(xr types.NamespacedName) reconcileHandle {
	return handleAdapter{c.Controller.Begin(xr), c.barrier, c.selections, map[*store.Entry]selectioncache.Decoded{}}
}

func (c controllerAdapter) Resource() (schema.GroupVersionResource, bool) {
	informer := c.Informer()
	if informer == nil {
		return schema.GroupVersionResource{}, false
	}
	return informer.Kind().Resource, true
}

func (c controllerAdapter) Epoch() uint64 {
	if informer := c.Informer(); informer != nil {
		return informer.Epoch()
	}
	return 0
}

// handleAdapter adapts an engine.Reconcile, which returns concrete informers, to reconcileHandle.
type handleAdapter struct {
	*engine.Reconcile

	barrier    *writeBarrier
	selections *selectioncache.Cache
	// decoded holds the composed resources that the reconcile's own goroutine has read.
	decoded map[*store.Entry]selectioncache.Decoded
}

func (h handleAdapter) Require(ctx context.Context, r dependency.Requirement) (pipeline.Reader, error) {
	informer, confinedTo, err := h.RequireConfined(ctx, r)
	if err != nil {
		return nil, err
	}
	if confinedTo != "" {
		r.Reference.Namespace = confinedTo
		return pipeline.ConfinedReader{
			Reader: referenceReader{informer, h, r.Reference}, Namespace: confinedTo,
			MatchesElsewhere: func() bool { return informer.MatchesOutside(confinedTo, r.Reference.Labels) },
		}, nil
	}
	if !informer.Kind().Namespaced {
		r.Reference.Namespace = ""
		return clusterReader{referenceReader{informer, h, r.Reference}}, nil
	}
	return referenceReader{informer, h, r.Reference}, nil
}

func (h handleAdapter) Depend(ctx context.Context, composed dependency.Reference) (cluster.Objects, error) {
	informer, err := h.Reconcile.Depend(ctx, composed)
	if err != nil {
		return nil, err
	}
	return composedReader{referenceReader{informer, h, composed}}, nil
}
