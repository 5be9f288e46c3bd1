// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// forbiddenSet holds the XRs that got a Forbidden error since permissions last changed.
type forbiddenSet struct {
	mu  sync.Mutex
	xrs sets.Set[types.NamespacedName] // guarded by mu
	// generation counts permission changes. began holds its value at the start of each in-flight
	// reconcile. Guarded by mu.
	generation uint64
	began      map[types.NamespacedName]uint64
}

// begin registers a reconcile. Call the returned function when it ends.
func (s *forbiddenSet) begin(xr types.NamespacedName) (end func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.began == nil {
		s.began = map[types.NamespacedName]uint64{}
	}
	s.began[xr] = s.generation
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.began, xr)
	}
}

// add inserts the XR. If permissions changed during its reconcile, add returns true instead.
func (s *forbiddenSet) add(xr types.NamespacedName) (outdated bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if began, ok := s.began[xr]; ok && began != s.generation {
		return true
	}
	if s.xrs == nil {
		s.xrs = sets.New[types.NamespacedName]()
	}
	s.xrs.Insert(xr)
	return false
}

func (s *forbiddenSet) drop(xr types.NamespacedName) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.xrs.Delete(xr)
}

func (s *forbiddenSet) take() []types.NamespacedName {
	s.mu.Lock()
	defer s.mu.Unlock()
	xrs := s.xrs.UnsortedList()
	s.xrs = nil
	s.generation++
	return xrs
}

// takeForbidden returns the XRs that were marked as forbidden. The caller must enqueue them.
func (c *Controller) takeForbidden() []types.NamespacedName {
	xrs := c.forbidden.take()
	c.resetBackoff(xrs...)
	return xrs
}

// resetBackoff lets forbidden XRs be retried soon, because the API server's authorizer may see a
// permission change slightly later than the operator.
func (c *Controller) resetBackoff(xrs ...types.NamespacedName) {
	for _, xr := range xrs {
		c.queue.Forget(reconcile.Request{NamespacedName: xr})
	}
}
