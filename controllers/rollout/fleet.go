// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"slices"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A fleet caches what one policy knows about its XRs. Losing it only repeats work. Only the policy's
// reconcile uses the fields that change.
type fleet struct {
	policy      types.UID
	composition string
	controller  *engine.Controller
	previews    *previewer
	// watchesConsumers is true while a change to an XR of any kind can matter. Any goroutine may read it.
	watchesConsumers atomic.Bool

	// since is when a reconcile first found the operator converged, or zero.
	since time.Time

	// replacedVersion is the policy's resource version before the last write.
	replacedVersion string
	// decoded holds each XR of the kind, as of the XRD's generation and the policy's origin.
	decoded    map[types.UID]*decodedXR
	generation int64
	origin     types.UID
	// consumers holds the consumers of the last reconcile, by store.Entry.ID.
	consumers map[uint64]rollout.Consumer
}

type decodedXR struct {
	entry    uint64 // see store.Entry.ID
	member   rollout.Member
	governed bool
	// current is true once the cache has had a status from this process.
	current bool
}

// fleetOf returns the policy's fleet. It is new if the policy or the XR controller was replaced.
func (c *Controller) fleetOf(policy *v1alpha1.RolloutPolicy, xrs *engine.Controller) *fleet {
	if stored, ok := c.fleets.Load(policy.Name); ok {
		if f := stored.(*fleet); f.policy == policy.UID && f.controller == xrs {
			return f
		}
		c.forget(policy.Name)
	}
	f := &fleet{
		policy: policy.UID, composition: policy.Spec.CompositionRef.Name, controller: xrs,
		previews: newPreviewer(c, policy.Name, xrs.Kind().GroupKind()),
	}
	c.fleets.Store(policy.Name, f)
	return f
}

// members returns the governed XRs in order. It decodes only those that have changed.
func (f *fleet) members(policy *v1alpha1.RolloutPolicy, xrd *v1.CompositeResourceDefinition, informer *store.Informer) []rollout.Member {
	entries := informer.Entries("", nil)
	decoded := make(map[types.UID]*decodedXR, len(entries))
	members := make([]rollout.Member, 0, len(entries))
	moving := sets.New[types.UID]()
	for _, move := range policy.Status.Moves {
		moving.Insert(move.UID)
	}
	for _, entry := range entries {
		d := f.decoded[entry.GetUID()]
		if d == nil {
			d = &decodedXR{}
		}
		if d.entry != entry.ID() || f.generation != xrd.Generation || f.origin != policy.Status.Origin {
			d.entry = entry.ID()
			d.member, d.governed = rollout.MemberOf(policy, xr.New(entry.Object(), xrd.GetScope() == v1.ScopeLegacyCluster), xrd)
		}
		decoded[entry.GetUID()] = d
		if d.governed {
			d.current = d.current || f.controller.HasReconciled(entry)
			d.member.Stale = !d.current
			d.member.Busy = moving.Has(entry.GetUID()) && !f.controller.IsIdle(entry)
			members = append(members, d.member)
		}
	}
	f.decoded = decoded
	f.generation = xrd.Generation
	f.origin = policy.Status.Origin
	return members
}

// convergedSince returns the value of rollout.Input.Since.
func (f *fleet) convergedSince(converged bool, now time.Time) time.Time {
	if !converged {
		f.since = time.Time{}
		return now
	}
	f.since = cmp.Or(f.since, now.Truncate(time.Microsecond))
	return f.since
}

// observeTrials sets the consumers of the members whose trials include them, and returns their number.
func (f *fleet) observeTrials(e *engine.Engine, policy *v1alpha1.RolloutPolicy, members []rollout.Member) int {
	moves := slices.DeleteFunc(slices.Clone(policy.Status.Moves), func(move v1alpha1.RolloutMove) bool { return !move.WithConsumers })
	f.watchesConsumers.Store(len(moves) > 0) // before the consumers are read, so that no event is missed
	decoded := map[uint64]rollout.Consumer{}
	index := indexOf(members)
	for _, move := range moves {
		m := index[move.UID]
		if m == nil {
			continue
		}
		for _, n := range f.consumersOf(e, move) {
			c, known := f.consumers[n.ID()]
			if !known {
				c.XR = v1alpha1.RolloutObject{RolloutXR: v1alpha1.RolloutXR(n.Key()), APIVersion: n.Kind.GroupVersion().String(), Kind: n.Kind.Kind}
				c.Standing = rollout.StandingOf(xr.New(n.Object(), false))
			}
			c.Busy = !n.Controller.IsIdle(n.Entry)
			decoded[n.ID()] = c
			m.Consumers = append(m.Consumers, c)
		}
	}
	f.consumers = decoded
	return len(decoded)
}

// consumersOf adds the consumer that the move names. After a restart, the trackers lack the requirements of
// an XR that fails before it reads them.
func (f *fleet) consumersOf(e *engine.Engine, move v1alpha1.RolloutMove) []engine.Node {
	nodes := f.controller.Consumers(types.NamespacedName(move.RolloutXR))
	if c := move.Consumer; c != nil {
		n, ok := e.Node(schema.FromAPIVersionAndKind(c.APIVersion, c.Kind).GroupKind(), types.NamespacedName(c.RolloutXR))
		if ok && !slices.ContainsFunc(nodes, func(other engine.Node) bool { return other.GetUID() == n.GetUID() }) {
			nodes = append(nodes, n)
		}
	}
	return nodes
}
