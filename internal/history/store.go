// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package history

import (
	"container/heap"
	"container/list"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
)

// DefaultBytes is the default size limit of a Store.
const DefaultBytes = 16 << 20

const (
	// maxReconciles limits the length of one XR's history.
	maxReconciles = 20
	// protectedReconciles is how many of an XR's newest reconciles outlast all older ones.
	protectedReconciles = 10
	// xrShares limits one XR to 1/xrShares of the Store, or to one reconcile if that is larger.
	xrShares = 64
)

// A Store holds the recent reconciles of XRs within a size limit. When it is full, it evicts from
// the tenant that uses the most bytes, beginning with its least recently reconciled XR. A tenant
// within an equal share of the limit therefore loses nothing to others.
//
// It is safe for concurrent use.
type Store struct {
	limit   int
	metrics *Metrics

	mu      sync.Mutex // guards the fields below and everything that they point to
	bytes   int
	xrs     map[types.UID]*xrHistory
	tenants map[string]*tenant
	bySize  tenantHeap
}

// A tenant exists while it has an XR with a history.
type tenant struct {
	name  string
	bytes int
	xrs   list.List // of *xrHistory, least recently reconciled first
	index int       // in Store.bySize
}

// An xrHistory exists while it has a reconcile.
type xrHistory struct {
	uid        types.UID
	tenant     *tenant
	element    *list.Element // in tenant.xrs
	bytes      int
	count      int64
	reconciles []*v1alpha1.Reconcile // oldest first
}

// NewStore returns a Store that uses at most limit bytes.
func NewStore(limit int, metrics *Metrics) *Store {
	return &Store{limit: limit, metrics: metrics, xrs: map[types.UID]*xrHistory{}, tenants: map[string]*tenant{}}
}

// Reconciles returns a copy of an XR's history, newest first. It is never nil.
func (s *Store) Reconciles(xr types.UID) []v1alpha1.Reconcile {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := []v1alpha1.Reconcile{}
	if h, ok := s.xrs[xr]; ok {
		for _, stored := range slices.Backward(h.reconciles) {
			r := *stored
			r.Steps = slices.Clone(r.Steps)
			r.Writes = slices.Clone(r.Writes)
			out = append(out, r)
		}
	}
	return out
}

func (s *Store) add(tenantName string, xr types.UID, reconcile v1alpha1.Reconcile) {
	size := sizeOf(&reconcile)
	s.mu.Lock()
	defer s.mu.Unlock()
	h := s.historyLocked(tenantName, xr)
	h.count++
	reconcile.Number = h.count
	h.reconciles = append(h.reconciles, &reconcile)
	h.tenant.xrs.MoveToBack(h.element)
	s.resizeLocked(h, size)

	for len(h.reconciles) > maxReconciles {
		s.evictLocked(h)
	}
	for len(h.reconciles) > 1 && h.bytes > s.limit/xrShares {
		s.evictLocked(h)
	}
	for s.bytes > s.limit {
		s.evictLocked(s.bySize[0].xrs.Front().Value.(*xrHistory))
	}
	s.metrics.bytes.Set(float64(s.bytes))
}

func (s *Store) forget(xr types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if h, ok := s.xrs[xr]; ok {
		s.removeLocked(h)
	}
	s.metrics.bytes.Set(float64(s.bytes))
}

// historyLocked finds or creates an XR's history. An existing history keeps its tenant.
func (s *Store) historyLocked(tenantName string, xr types.UID) *xrHistory {
	if h, ok := s.xrs[xr]; ok {
		return h
	}
	t, ok := s.tenants[tenantName]
	if !ok {
		t = &tenant{name: tenantName}
		s.tenants[tenantName] = t
		heap.Push(&s.bySize, t)
	}
	h := &xrHistory{uid: xr, tenant: t}
	h.element = t.xrs.PushBack(h)
	s.xrs[xr] = h
	s.resizeLocked(h, xrOverhead)
	return h
}

// evictLocked drops one reconcile. It prefers an old one that changed nothing, so that periodic
// reconciles and retries do not displace the last change.
func (s *Store) evictLocked(h *xrHistory) {
	if len(h.reconciles) == 1 {
		s.removeLocked(h)
		return
	}
	old := h.reconciles[:max(0, len(h.reconciles)-protectedReconciles)]
	i := max(0, slices.IndexFunc(old, ChangedNothing))
	s.resizeLocked(h, -sizeOf(h.reconciles[i]))
	h.reconciles = slices.Delete(h.reconciles, i, i+1)
}

// ChangedNothing reports whether all writes of a reconcile, if any, failed or had no effect.
func ChangedNothing(r *v1alpha1.Reconcile) bool {
	return !slices.ContainsFunc(r.Writes, func(w v1alpha1.Write) bool { return w.Failure == "" && w.Action != v1alpha1.WriteNoOp })
}

func (s *Store) removeLocked(h *xrHistory) {
	s.resizeLocked(h, -h.bytes)
	delete(s.xrs, h.uid)
	t := h.tenant
	t.xrs.Remove(h.element)
	if t.xrs.Len() == 0 {
		delete(s.tenants, t.name)
		heap.Remove(&s.bySize, t.index)
	}
}

func (s *Store) resizeLocked(h *xrHistory, delta int) {
	h.bytes += delta
	h.tenant.bytes += delta
	s.bytes += delta
	heap.Fix(&s.bySize, h.tenant.index)
}

// tenantHeap is a heap.Interface whose root is the largest tenant.
type tenantHeap []*tenant

func (h tenantHeap) Len() int           { return len(h) }
func (h tenantHeap) Less(i, j int) bool { return h[i].bytes > h[j].bytes }

func (h tenantHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].index = i
	h[j].index = j
}

func (h *tenantHeap) Push(x any) {
	t := x.(*tenant)
	t.index = len(*h)
	*h = append(*h, t)
}

func (h *tenantHeap) Pop() any {
	last := len(*h) - 1
	t := (*h)[last]
	*h = slices.Delete(*h, last, last+1)
	return t
}
