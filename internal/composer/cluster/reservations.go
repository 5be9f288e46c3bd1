// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/protection"
)

// reservationLifetime is how long a reservation outlasts its write. It only has to exceed the lag of a cache.
const reservationLifetime = time.Minute

// A Reservation stands for a managed resource that an XR is about to write, until the caches have it.
type Reservation struct {
	protection.Manager

	// Protected is the class of the resource.
	Protected bool
	Ref       dependency.Reference
	XR        types.UID
	// Epoch identifies the informer that the XR has read.
	Epoch uint64
	// Version is the resource version of the write, or "" before it.
	Version string
}

// IsCachedIn reports whether the cache has the write or something later. A newer informer has listed the kind
// since, and has no event of the write if the object was deleted.
func (r *Reservation) IsCachedIn(index IndexedObjects) bool {
	return r.Version != "" && (index.Epoch() > r.Epoch || index.HasHandled(r.Version))
}

type reservationKey struct {
	kind   schema.GroupKind
	name   protection.Name
	config string
}

func (r *Reservation) key() reservationKey {
	return reservationKey{r.Ref.GVK.GroupKind(), r.Name(), r.ConfigNamespace()}
}

// Reservations order the XRs that want one external resource at the same time. All XRDs of a process share them.
// A restart loses nothing, because the new caches have all writes. The zero value is ready for concurrent use.
type Reservations struct {
	mu sync.Mutex
	// byKey has the oldest first. It and the versions of its elements are guarded by mu.
	byKey map[reservationKey][]*Reservation
}

// Reserve adds the reservations that the reconcile lacks, and returns the earlier ones with the name of each. It
// adds all at once, so that two XRs cannot each get a part. The caller must read the caches only afterwards.
func (c *Client) Reserve(wanted []Reservation) (earlier [][]Reservation) {
	c.Reservations.mu.Lock()
	defer c.Reservations.mu.Unlock()
	if c.reserved == nil {
		c.reserved = map[*Reservation]bool{}
	}
	if c.Reservations.byKey == nil {
		c.Reservations.byKey = map[reservationKey][]*Reservation{}
	}
	earlier = make([][]Reservation, len(wanted))
	for i, r := range wanted {
		all := c.Reservations.byKey[r.key()]
		position := slices.IndexFunc(all, func(other *Reservation) bool {
			return c.reserved[other] && model.IdentityOf(other.Ref) == model.IdentityOf(r.Ref)
		})
		if position < 0 {
			position = len(all)
			c.Reservations.byKey[r.key()] = append(all, &r)
			c.reserved[&r] = true
		}
		for _, other := range all[:position] {
			earlier[i] = append(earlier[i], *other)
		}
	}
	return earlier
}

// Release ends the reconcile's reservations. That of a written object stays until every cache has the object.
func (c *Client) Release(results []model.Applied) {
	if len(c.reserved) == 0 {
		return
	}
	versions := map[model.Identity]string{}
	for _, res := range results {
		if res.Err == nil && res.Object != nil {
			versions[model.IdentityOf(res.Ref)] = res.Object.GetResourceVersion()
		}
	}
	all := c.Reservations
	all.mu.Lock()
	defer all.mu.Unlock()
	for r := range c.reserved {
		r.Version = versions[model.IdentityOf(r.Ref)]
		if r.Version == "" {
			all.removeLocked(r)
			continue
		}
		time.AfterFunc(reservationLifetime, func() {
			all.mu.Lock()
			defer all.mu.Unlock()
			all.removeLocked(r)
		})
	}
	c.reserved = nil
}

func (s *Reservations) removeLocked(r *Reservation) {
	s.byKey[r.key()] = slices.DeleteFunc(s.byKey[r.key()], func(other *Reservation) bool { return other == r })
	if len(s.byKey[r.key()]) == 0 {
		delete(s.byKey, r.key())
	}
}
