// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package shard

import (
	"context"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// ReadTopology reads the topology from a cache of XRDs and of the named shards' Leases in the namespace.
func ReadTopology(ctx context.Context, cached client.Reader, namespace string, self Name, now time.Time) (Topology, error) {
	xrds := &v1.CompositeResourceDefinitionList{}
	if err := cached.List(ctx, xrds, client.UnsafeDisableDeepCopy); err != nil {
		return Topology{}, fmt.Errorf("cannot list XRDs: %w", err)
	}
	t := Topology{Self: self, Shards: Names(xrds.Items), XRDs: xrds.Items}
	for _, name := range t.Others() {
		if name == Default {
			continue // Its Lease is not cached.
		}
		lease := &coordinationv1.Lease{}
		if err := cached.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name.LeaseName()}, lease); client.IgnoreNotFound(err) != nil {
			return Topology{}, fmt.Errorf("cannot get the Lease of shard %q: %w", name, err)
		}
		if !IsLive(lease, now) {
			t.Missing = append(t.Missing, name)
		}
	}
	return t, nil
}
