// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"fmt"

	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/shard"
)

// topology implements shard.TopologyFunc.
func (op *operator) topology(ctx context.Context) (shard.Topology, error) {
	o, cached := op.options, op.mgr.GetClient()
	xrds := &v1.CompositeResourceDefinitionList{}
	if err := cached.List(ctx, xrds, client.UnsafeDisableDeepCopy); err != nil {
		return shard.Topology{}, fmt.Errorf("cannot list XRDs: %w", err)
	}
	t := shard.Topology{Self: o.Shard, Shards: shard.Names(xrds.Items), XRDs: xrds.Items}
	for _, name := range t.Others() {
		if name == shard.Default {
			continue // Its Lease is not cached.
		}
		lease := &coordinationv1.Lease{}
		if err := cached.Get(ctx, client.ObjectKey{Namespace: o.Namespace, Name: name.LeaseName()}, lease); client.IgnoreNotFound(err) != nil {
			return shard.Topology{}, fmt.Errorf("cannot get the Lease of shard %q: %w", name, err)
		}
		if !shard.IsLive(lease, o.Clock.Now()) {
			t.Missing = append(t.Missing, name)
		}
	}
	return t, nil
}
