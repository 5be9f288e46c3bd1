// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"time"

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
	since       time.Time
	previews    *previewer

	// replacedVersion is the policy's resource version before the last write.
	replacedVersion string
	// decoded holds each XR of the kind, as of the XRD's generation and the policy's origin.
	decoded    map[types.UID]*decodedXR
	generation int64
	origin     types.UID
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
		since: c.config.Clock.Now(), previews: newPreviewer(c, policy.Name, xrs.Kind().GroupKind()),
	}
	c.fleets.Store(policy.Name, f)
	return f
}

// members returns the governed XRs in order. It decodes only those that have changed.
func (f *fleet) members(policy *v1alpha1.RolloutPolicy, xrd *v1.CompositeResourceDefinition, informer *store.Informer) []rollout.Member {
	entries := informer.Entries("", nil)
	decoded, members := make(map[types.UID]*decodedXR, len(entries)), make([]rollout.Member, 0, len(entries))
	for _, entry := range entries {
		d := f.decoded[entry.GetUID()]
		if d == nil {
			d = &decodedXR{}
		}
		if d.entry != entry.ID() || f.generation != xrd.Generation || f.origin != policy.Status.Origin {
			d.entry = entry.ID()
			d.member, d.governed = rollout.MemberOf(policy, xr.New(entry.Object(), xrd.GetScope() == v1.ScopeLegacyCluster), xrd)
		}
		if decoded[entry.GetUID()] = d; d.governed {
			d.current = d.current || f.controller.HasReconciled(entry)
			d.member.Stale = !d.current
			members = append(members, d.member)
		}
	}
	f.decoded, f.generation, f.origin = decoded, xrd.Generation, policy.Status.Origin
	return members
}
