// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package query

import (
	"context"
	"fmt"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
)

// Leader locates the replica that runs a set of XR controllers.
type Leader interface {
	// IsLocal reports whether that is this replica.
	IsLocal() bool
	// Address returns the host:port of the leader's Server.
	Address(ctx context.Context) (string, error)
}

// LeaseHolder is the Leader that holds a Lease.
type LeaseHolder struct {
	// Reader must not be cached.
	Reader client.Reader
	Lease  client.ObjectKey
	// Elected is closed when this replica acquires the Lease. It is nil for another shard.
	Elected <-chan struct{}
}

// IsLocal implements Leader.
func (h LeaseHolder) IsLocal() bool {
	select {
	case <-h.Elected:
		return true
	default:
		return false
	}
}

// Address implements Leader.
func (h LeaseHolder) Address(ctx context.Context) (string, error) {
	lease := &coordinationv1.Lease{}
	if err := h.Reader.Get(ctx, h.Lease, lease); err != nil {
		return "", fmt.Errorf("cannot get Lease %q: %w", h.Lease, err)
	}
	address := lease.Annotations[shard.AnnotationQueryAddress]
	if ptr.Deref(lease.Spec.HolderIdentity, "") == "" || address == "" {
		return "", fmt.Errorf("no replica that serves the query API has acquired Lease %q", h.Lease)
	}
	return address, nil
}
