// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"math"
	"slices"
	"strconv"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
)

// recordStore holds a 32-byte record per applied object, grouped by owner. Losing it costs at most
// one extra apply per object.
type recordStore struct {
	mu      sync.Mutex
	byOwner map[types.UID]ownerRecords // guarded by mu
}

type ownerRecords struct {
	last    time.Time // when the last write completed
	records []record
	// rewritten has the keys of the records whose last apply was not stored as sent.
	rewritten []uint64
}

// A record describes an object when it was last applied or found up to date.
type record struct {
	key     uint64 // hash of the object's identity, field manager and subresource
	desired uint64 // hash of the desired object
	owned   uint64 // hash of the owned fields and their values; 0 after an exact match
	version uint64 // resource version; 0 if not numeric, versionDeleted after deletion
}

// versionDeleted sorts after every resource version. A record with this version stores the deletion
// time in owned, in Unix nanoseconds.
const versionDeleted = math.MaxUint64

// get returns a record and the time of the owner's last write.
func (h *recordStore) get(owner types.UID, key uint64) (r record, last time.Time, known bool) {
	h.mu.Lock()
	defer h.mu.Unlock()

	have := h.byOwner[owner]
	if i := find(have.records, key); i >= 0 {
		return have.records[i], have.last, true
	}
	return record{}, have.last, false
}

// put records the result of an apply.
func (h *recordStore) put(owner types.UID, r record, rewritten bool, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()

	have := h.byOwner[owner]
	have.last = now
	have.set(r)
	have.rewritten = slices.DeleteFunc(have.rewritten, func(key uint64) bool { return key == r.key })
	if rewritten {
		have.rewritten = append(have.rewritten, r.key)
	}
	h.byOwner[owner] = have
}

// markVerified stores a record without updating the time of the last write.
func (h *recordStore) markVerified(owner types.UID, r record) {
	h.mu.Lock()
	defer h.mu.Unlock()

	have := h.byOwner[owner]
	have.set(r)
	h.byOwner[owner] = have
}

func (o *ownerRecords) set(r record) {
	if i := find(o.records, r.key); i >= 0 {
		o.records[i] = r
		return
	}
	o.records = append(o.records, r)
}

// markDeleted stores a tombstone and prunes those older than StaleCacheTimeout.
func (h *recordStore) markDeleted(owner types.UID, key uint64, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()

	have := h.byOwner[owner]
	have.last = now
	have.records = slices.DeleteFunc(have.records, func(r record) bool {
		expiredDeletion := r.version == versionDeleted && now.Sub(time.Unix(0, int64(r.owned))) > StaleCacheTimeout
		return r.key == key || expiredDeletion
	})
	have.records = append(have.records, record{key: key, version: versionDeleted, owned: uint64(now.UnixNano())})
	h.byOwner[owner] = have
}

func (h *recordStore) drop(owner types.UID, key uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()

	have := h.byOwner[owner]
	if i := find(have.records, key); i >= 0 {
		have.records = slices.Delete(have.records, i, i+1)
		h.byOwner[owner] = have
	}
}

// expire clears the desired-state hashes. Versions remain, to detect an informer that lags.
func (h *recordStore) expire(owner types.UID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	records := h.byOwner[owner].records
	for i := range records {
		records[i].desired = 0
	}
}

func (h *recordStore) hasRewritten(owner types.UID) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.byOwner[owner].rewritten) > 0
}

// expireRewritten is like expire, for the rewritten records. The next apply of each lists it again.
func (h *recordStore) expireRewritten(owner types.UID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	have, ok := h.byOwner[owner]
	if !ok {
		return
	}
	for _, key := range have.rewritten {
		if i := find(have.records, key); i >= 0 {
			have.records[i].desired = 0
		}
	}
	have.rewritten = nil
	h.byOwner[owner] = have
}

func (h *recordStore) forget(owner types.UID) {
	h.mu.Lock()
	defer h.mu.Unlock()

	delete(h.byOwner, owner)
}

// find uses a linear scan, whose cost is negligible next to composing the resources.
func find(records []record, key uint64) int {
	return slices.IndexFunc(records, func(r record) bool { return r.key == key })
}

func versionOf(obj *unstructured.Unstructured) uint64 {
	version, err := strconv.ParseUint(obj.GetResourceVersion(), 10, 64)
	if err != nil {
		return 0
	}
	return version
}
