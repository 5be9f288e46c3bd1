// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package watch

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

var namespaces = schema.GroupKind{Kind: "Namespace"}

// Referenced returns the sorted resources whose deletion can affect XRs: all referenced kinds and,
// if there are any, namespaces. Kinds whose policy ignores deletions are omitted, and unreferenced
// kinds remain until the next sweep. The channel is closed when the result may have changed.
func (m *Manager) Referenced() (resources []schema.GroupResource, changed <-chan struct{}) {
	m.mu.Lock()
	defer m.mu.Unlock()
	isIgnored := func(kind schema.GroupKind) bool { return m.policies.Load().Of(kind).Deletion == store.Ignore }
	for gvk, w := range m.watches {
		if w.referenced && w.informer != nil && !isIgnored(gvk.GroupKind()) {
			resources = append(resources, w.informer.Kind().Resource.GroupResource())
		}
	}
	if len(resources) > 0 && !isIgnored(namespaces) {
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

func (m *Manager) notifyReferenced() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.notifyReferencedLocked()
}

// CompareResources orders resources by group and name.
func CompareResources(a, b schema.GroupResource) int {
	return cmp.Or(strings.Compare(a.Group, b.Group), strings.Compare(a.Resource, b.Resource))
}
