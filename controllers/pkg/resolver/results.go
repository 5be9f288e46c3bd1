// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package resolver

import (
	"maps"
	"sync"

	"sigs.k8s.io/controller-runtime/pkg/event"

	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
)

// results passes the latest problem of each unsatisfied source to the Lock controller.
type results struct {
	// changed has a buffer of one, so that notifications coalesce and never block.
	changed chan event.GenericEvent

	mu       sync.Mutex
	problems map[string]string // guarded by mu
}

// set records the problem of the source. An empty problem removes the source.
func (r *results) set(source, problem string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.problems[source] == problem {
		return
	}
	r.problems[source] = problem
	if problem == "" {
		delete(r.problems, source)
	}
	select {
	case r.changed <- event.GenericEvent{Object: &pkgv1beta1.Lock{}}:
	default:
	}
}

func (r *results) snapshot() map[string]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.problems)
}
