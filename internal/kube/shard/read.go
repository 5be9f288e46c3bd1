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
		hasLeader, err := HasLeader(ctx, cached, namespace, name, now)
		if err != nil {
			return Topology{}, err
		}
		if !hasLeader {
			t.Missing = append(t.Missing, name)
		}
	}
	return t, nil
}

// HasLeader reports whether a named shard has a live Lease in the namespace. A leader that crashed
// counts until its Lease expires.
func HasLeader(ctx context.Context, cached client.Reader, namespace string, name Name, now time.Time) (bool, error) {
	lease := &coordinationv1.Lease{}
	if err := cached.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name.LeaseName()}, lease); client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("cannot get the Lease of shard %q: %w", name, err)
	}
	return IsLive(lease, now), nil
}
