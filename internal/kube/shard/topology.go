// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package shard

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// Topology is one replica's view of all shards. It must not be modified.
type Topology struct {
	// Self is the replica's own shard.
	Self Name
	// Shards is the result of Names. It lacks Self if that is a named shard without XRDs.
	Shards []Name
	// Missing is the subset of Shards without a live Lease. It never includes Self or Default.
	Missing []Name
	// XRDs holds the XRDs of all shards.
	XRDs []v1.CompositeResourceDefinition
}

// A TopologyFunc returns the current topology from a cache. It is safe for concurrent use.
type TopologyFunc func(context.Context) (Topology, error)

// IsSharded reports whether any XRD is assigned to a shard other than the default.
func (t Topology) IsSharded() bool { return len(t.Shards) > 1 }

// Has reports whether Shards includes the shard.
func (t Topology) Has(name Name) bool { return slices.Contains(t.Shards, name) }

// IsMissing reports whether Missing includes the shard.
func (t Topology) IsMissing(name Name) bool { return slices.Contains(t.Missing, name) }

// Others returns Shards without Self.
func (t Topology) Others() []Name {
	return slices.DeleteFunc(slices.Clone(t.Shards), func(name Name) bool { return name == t.Self })
}

// OwnerOfKind returns the shard that an XR or claim kind is assigned to, or Self for other kinds.
func (t Topology) OwnerOfKind(kind schema.GroupKind) Name {
	owner := t.Self
	for i := range t.XRDs {
		xrd := &t.XRDs[i]
		isClaim := xrd.Spec.ClaimNames != nil && xrd.Spec.ClaimNames.Kind == kind.Kind
		namesKind := xrd.Spec.Names.Kind == kind.Kind || isClaim
		if xrd.Spec.Group != kind.Group || !namesKind {
			continue
		}
		// If several XRDs name the kind, only one of them has had a controller.
		owner = Assigned(xrd)
		if xrd.Status.Controllers.CompositeResourceType.Kind != "" {
			break
		}
	}
	return owner
}

// Join formats names for a message, such as `shards "a", "b"`.
func Join(names []Name) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = strconv.Quote(string(name))
	}
	if len(names) == 1 {
		return "shard " + quoted[0]
	}
	return "shards " + strings.Join(quoted, ", ")
}
