// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

// A Node is a cached XR or claim that this process reconciles.
type Node struct {
	*store.Entry

	Kind       schema.GroupVersionKind
	Controller *Controller
}

// Node returns an XR or claim, or false if it is not cached or another shard reconciles it.
func (e *Engine) Node(kind schema.GroupKind, key types.NamespacedName) (Node, bool) {
	for _, c := range e.allControllers() {
		isXROrClaim := c.id.Role == RoleComposite || c.id.Role == RoleClaim
		if c.kind.GroupKind() != kind || !isXROrClaim {
			continue
		}
		if informer, _ := c.lastInformer(); informer != nil {
			entry := informer.Entry(key.Namespace, key.Name)
			return Node{entry, c.kind, c}, entry != nil
		}
	}
	return Node{}, false
}

// parent returns the XR that controls the object, or the claim that is bound to it. It verifies the
// reference against the parent, because a tenant can write any owner reference.
func (n Node) parent() (Node, bool) {
	relations := n.Relations()
	e := n.Controller.engine
	parent, ok := e.Node(relations.ParentKind, relations.Parent)
	if !ok {
		parent, ok = e.Node(relations.ParentKind, types.NamespacedName{Name: relations.Parent.Name})
	}
	if !ok {
		return parent, false
	}
	isController := parent.GetUID() == relations.ControllerUID
	isBoundClaim := n.GetNamespace() == "" && parent.Relations().Composite == n.GetName()
	return parent, isController || isBoundClaim
}

// Consumers returns the other XRs that compose or require the object, directly or through further XRs and
// claims. The nearest come first, in a stable order. It makes no request.
func (c *Controller) Consumers(key types.NamespacedName) []Node {
	var nodes []Node
	seen := sets.New[types.UID]()
	add := func(n Node, ok bool) {
		if ok && !seen.Has(n.GetUID()) {
			nodes = append(nodes, n)
			seen.Insert(n.GetUID())
		}
	}
	add(c.engine.Node(c.kind.GroupKind(), key))
	for i := 0; i < len(nodes); i++ {
		object := nodes[i].GetObjectMeta()
		object.SetLabels(nodes[i].GetLabels())
		dependents, requiring := c.engine.dependentsOf(nodes[i].Kind.GroupKind(), object)
		maps.Copy(dependents, requiring)
		add(nodes[i].parent())
		for _, d := range slices.SortedFunc(maps.Keys(dependents), compareDependents) {
			if dependents[d] {
				add(c.engine.Node(d.Kind.GroupKind(), d.XR))
			}
		}
	}
	others := nodes[min(1, len(nodes)):] // The first node is the object itself.
	return slices.DeleteFunc(others, func(n Node) bool { return n.Controller.id.Role != RoleComposite })
}

// IsIdle reports whether the entry has the result of the XR's last reconcile, and no event awaits another.
func (c *Controller) IsIdle(xr *store.Entry) bool {
	queued, running := c.unfinishedCauses(xr.Key())
	return queued == nil && running == nil && !c.hasYielded(xr.Key()) && c.HasReconciled(xr)
}
