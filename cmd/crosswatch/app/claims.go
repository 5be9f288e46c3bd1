// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/controllers/claim"
	"github.com/crosswatch-io/crosswatch/internal/engine"
)

func (op *operator) claimReconciler(xrd *v1.CompositeResourceDefinition, c *engine.Controller) reconcile.Reconciler {
	return claim.NewReconciler(claim.Config{
		Client:       op.mgr.GetClient(),
		Dynamic:      op.clients.dynamic,
		Streamer:     op.clients.store.Streamer,
		Events:       op.mgr.GetEventRecorder("crosswatch"),
		Clock:        op.options.Clock,
		SyncInterval: op.options.SyncInterval,
		Definition:   xrd.Name,
		Composites:   func() (*engine.Controller, bool) { return op.engine.Controller(engine.CompositeID(xrd.Name)) },
	}, c)
}

// claimLookup returns a function that reads a claim from the cache of the XRD's claim controller.
func (op *operator) claimLookup(xrd string) func(types.NamespacedName) *unstructured.Unstructured {
	return func(key types.NamespacedName) *unstructured.Unstructured {
		if c, running := op.engine.Controller(engine.ClaimID(xrd)); running {
			if informer := c.Informer(); informer != nil {
				return informer.Get(key.Namespace, key.Name)
			}
		}
		return nil
	}
}
