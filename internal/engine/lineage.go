// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
)

// AncestorDefinitions returns the names of the XRDs of the XRs and claims above the object, up to the
// first one that this process does not reconcile.
func (r *Reconcile) AncestorDefinitions() []string {
	ancestors := r.controller.lineage(r.key)[1:]
	names := make([]string, len(ancestors))
	for i, ancestor := range ancestors {
		names[i] = ancestor.controller.Name()
	}
	return names
}

// EnqueueNested enqueues the XRs and claims of this process that are below the XRs of an XRD, with the
// XRD as the cause. It decodes no object.
func (e *Engine) EnqueueNested(xrdKind schema.GroupVersionKind, xrd string) {
	controllers := map[schema.GroupKind]*Controller{}
	for _, c := range e.allControllers() {
		controllers[c.kind.GroupKind()] = c
	}
	var pending []reconciled
	if c, ok := e.Controller(CompositeID(xrd)); ok {
		for _, entry := range c.XRs() {
			pending = append(pending, reconciled{c, entry.Key()})
		}
	}
	seen, nested := map[reconciled]bool{}, map[*Controller][]types.NamespacedName{}
	for ; len(pending) > 0; pending = pending[1:] {
		// The references include the XRs that are required by name, for which a reconcile is harmless.
		for _, ref := range pending[0].controller.tracker.References(pending[0].key) {
			child := reconciled{controllers[ref.GVK.GroupKind()], types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}}
			if child.controller != nil && ref.Name != "" && !seen[child] {
				seen[child], pending = true, append(pending, child)
				nested[child.controller] = append(nested[child.controller], child.key)
			}
		}
	}
	for c, keys := range nested {
		c.EnqueueForChange(xrdKind, types.NamespacedName{Name: xrd}, keys...)
	}
}
