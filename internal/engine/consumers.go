// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

// A Node is a cached XR or claim.
type Node struct {
	*store.Entry

	Kind schema.GroupVersionKind
	// Controller is nil if another shard reconciles the kind.
	Controller *Controller
}

// Node returns one of the controller's objects, or false if it is not cached.
func (c *Controller) Node(key types.NamespacedName) (Node, bool) {
	informer, _ := c.lastInformer()
	if informer == nil {
		return Node{}, false
	}
	entry := informer.Entry(key.Namespace, key.Name)
	return Node{entry, c.kind, c}, entry != nil
}

// ControllerOf returns the controller of an XR or claim kind, or nil.
func (e *Engine) ControllerOf(kind schema.GroupKind) *Controller {
	for _, c := range e.allControllers() {
		if c.kind.GroupKind() == kind && (c.id.Role == RoleComposite || c.id.Role == RoleClaim) {
			return c
		}
	}
	return nil
}

// Lineage returns the object, followed by the XRs and claims above it in this process.
func (c *Controller) Lineage(key types.NamespacedName) (nodes []Node) {
	// Users can write cyclic owner references.
	for n, ok := c.Node(key); ok && !containsNode(nodes, n); n, ok = n.parent() {
		nodes = append(nodes, n)
	}
	return nodes
}

// parent checks what the object claims, because a tenant can write any owner reference.
func (n Node) parent() (Node, bool) {
	relations := n.Relations()
	c := n.Controller.engine.ControllerOf(relations.ParentKind)
	if c == nil {
		return Node{}, false
	}
	parent, ok := c.Node(relations.Parent)
	if !ok {
		parent, ok = c.Node(types.NamespacedName{Name: relations.Parent.Name})
	}
	return parent, ok && (parent.GetUID() == relations.ControllerUID || n.GetNamespace() == "" && parent.Relations().Composite == n.GetName())
}

func containsNode(nodes []Node, n Node) bool {
	return slices.ContainsFunc(nodes, func(other Node) bool { return other.GetUID() == n.GetUID() })
}

// Consumers returns the other XRs that compose or require the object or one above it, in a stable order.
// It makes no request.
func (c *Controller) Consumers(key types.NamespacedName) (nodes []Node) {
	all := map[Dependent]bool{}
	for _, n := range c.Lineage(key) {
		object := n.GetObjectMeta()
		object.SetLabels(n.GetLabels())
		composing, requiring := c.engine.dependentsOf(n.Kind.GroupKind(), object)
		maps.Copy(all, composing)
		maps.Copy(all, requiring)
	}
	for _, d := range slices.SortedFunc(maps.Keys(all), compareDependents) {
		if owner := c.engine.ControllerOf(d.Kind.GroupKind()); owner != nil && all[d] && (owner != c || d.XR != key) {
			if n, ok := owner.Node(d.XR); ok {
				nodes = append(nodes, n)
			}
		}
	}
	return nodes
}

// Sources returns the XRs and claims whose output can reach the object's pipeline: its Lineage, those that
// one of them references, and those below these. It makes no request.
func (c *Controller) Sources(key types.NamespacedName, isXROrClaim func(schema.GroupKind) bool) []Node {
	nodes := c.Lineage(key)
	lineage, seen := len(nodes), map[types.UID]bool{}
	for _, n := range nodes {
		seen[n.GetUID()] = true
	}
	for i := 0; i < len(nodes); i++ {
		for _, n := range nodes[i].referenced(isXROrClaim) {
			relations := n.Relations()
			isBelow := relations.ParentKind == nodes[i].Kind.GroupKind() && relations.Parent.Name == nodes[i].GetName()
			if !seen[n.GetUID()] && (i < lineage || isBelow) {
				nodes, seen[n.GetUID()] = append(nodes, n), true
			}
		}
	}
	return nodes
}

func (n Node) referenced(accept func(schema.GroupKind) bool) (nodes []Node) {
	if n.Controller == nil {
		return nil
	}
	e := n.Controller.engine
	for _, ref := range slices.DeleteFunc(slices.Clone(n.Controller.tracker.References(n.Key())), func(r dependency.Reference) bool { return !accept(r.GVK.GroupKind()) }) {
		entries, _ := e.Graph().Matches(ref)
		owner := e.ControllerOf(ref.GVK.GroupKind())
		for _, entry := range entries {
			nodes = append(nodes, Node{entry, ref.GVK, owner})
		}
	}
	return nodes
}
