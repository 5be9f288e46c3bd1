// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package watch

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Referenced returns the sorted resources whose deletion can affect XRs: all referenced kinds and,
// if there are any, namespaces. Unreferenced kinds remain until the next sweep.
// The channel is closed when the result may have changed.
func (m *Manager) Referenced() (resources []schema.GroupResource, changed <-chan struct{}) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, w := range m.watches {
		if w.referenced && w.informer != nil {
			resources = append(resources, w.informer.Kind().Resource.GroupResource())
		}
	}
	if len(resources) > 0 {
		resources = append(resources, schema.GroupResource{Resource: "namespaces"})
	}
	slices.SortFunc(resources, CompareResources)
	return slices.Compact(resources), m.referenced
}

// markReferencedLocked records that an XR references the watch's kind. m.mu must be held.
func (m *Manager) markReferencedLocked(w *watch) {
	if !w.referenced {
		w.referenced = true
		m.notifyReferencedLocked()
	}
}

// notifyReferencedLocked closes the channel returned by Referenced. m.mu must be held.
func (m *Manager) notifyReferencedLocked() {
	close(m.referenced)
	m.referenced = make(chan struct{})
}

// CompareResources orders resources by group and name.
func CompareResources(a, b schema.GroupResource) int {
	return cmp.Or(strings.Compare(a.Group, b.Group), strings.Compare(a.Resource, b.Resource))
}
