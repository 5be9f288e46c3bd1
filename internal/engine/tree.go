// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A node is an object that a deletion removes.
type node struct {
	metav1.Object

	kind schema.GroupKind
	// orphans is true if the objects that the node controls outlive it.
	orphans bool
	// allowed is true if the deletion of an ancestor was allowed.
	allowed bool
	// inTeardown is true if the node is a root whose XR is being deleted.
	inTeardown bool
}

func (n node) key() types.NamespacedName {
	return types.NamespacedName{Namespace: n.GetNamespace(), Name: n.GetName()}
}

func allowsDeletion(obj metav1.Object) bool {
	return obj.GetAnnotations()[v1alpha1.AnnotationAllowDeletion] == "true"
}

// rootOf returns the node of an object that is deleted explicitly. It is allowed if its controller is
// an XR that has the annotation, or that has left the object to the garbage collector.
func (e *Engine) rootOf(kind schema.GroupKind, obj metav1.Object) node {
	root := node{Object: obj, kind: kind}
	owner := metav1.GetControllerOfNoCopy(obj)
	if owner == nil {
		return root
	}
	ownerKind := schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind).GroupKind()
	parent, isXRKind := e.Graph().XR(ownerKind, types.NamespacedName{Namespace: obj.GetNamespace(), Name: owner.Name})
	if parent == nil {
		parent, _ = e.Graph().XR(ownerKind, types.NamespacedName{Name: owner.Name})
	}
	if parent == nil || parent.GetUID() != owner.UID {
		root.allowed = isXRKind
		return root
	}
	root.inTeardown = parent.GetDeletionTimestamp() != nil
	isCascading := root.inTeardown && !slices.Contains(parent.GetFinalizers(), metav1.FinalizerOrphanDependents) &&
		xr.New(parent, false).EffectiveDeletionPolicy() != v1.DeletionPipeline
	root.allowed = isCascading || allowsDeletion(parent)
	return root
}

// tree returns the roots and the cached objects that are deleted with them, parents first. It is
// incomplete if ctx ends.
func (e *Engine) tree(ctx context.Context, roots []node) []node {
	var all []node
	visited := sets.New[types.UID]()
	for queue := slices.Clone(roots); len(queue) > 0 && ctx.Err() == nil; queue = queue[1:] {
		n := queue[0]
		if visited.Has(n.GetUID()) {
			continue
		}
		visited.Insert(n.GetUID())
		n.allowed = n.allowed || allowsDeletion(n)
		all, queue = append(all, n), append(queue, e.children(n)...)
	}
	return all
}

// children returns the XR of a claim, and the resources of an XR.
func (e *Engine) children(parent node) []node {
	var found []node
	if composite, ok := e.boundXR(parent); ok {
		found = append(found, composite) // A claim deletes its XR under any propagation policy.
	}
	if parent.orphans {
		return found
	}
	for _, obj := range controlledBy(e.watches.SyncedInformers(), parent.GetUID()) {
		if parent.GetNamespace() == "" || parent.GetNamespace() == obj.GetNamespace() {
			found = append(found, node{Object: obj, kind: obj.GroupVersionKind().GroupKind(), allowed: parent.allowed})
		}
	}
	return found
}

// boundXR returns false unless the node is a claim whose XR is bound to it.
func (e *Engine) boundXR(claim node) (node, bool) {
	for _, claims := range e.Controllers(RoleClaim) {
		if claims.kind.GroupKind() != claim.kind {
			continue
		}
		composites, running := e.Controller(CompositeID(claims.Name()))
		stored := claims.entry(claim.key())
		if !running || stored == nil {
			continue
		}
		xr := composites.entry(types.NamespacedName{Name: stored.Relations().Composite})
		if xr != nil && xr.Relations().ParentKind == claim.kind && xr.Relations().Parent == claim.key() {
			return node{Object: xr.Object(), kind: composites.kind.GroupKind(), allowed: claim.allowed}, true
		}
	}
	return node{}, false
}

func (c *Controller) entry(key types.NamespacedName) *store.Entry {
	if informer, _ := c.lastInformer(); informer != nil {
		return informer.Entry(key.Namespace, key.Name)
	}
	return nil
}

// rootsIn returns the XRs and claims of a namespace.
func (e *Engine) rootsIn(namespace string) []node {
	var roots []node
	for _, c := range slices.Concat(e.Controllers(RoleComposite), e.Controllers(RoleClaim)) {
		if informer, _ := c.lastInformer(); informer != nil {
			for _, obj := range informer.List(namespace, nil) {
				roots = append(roots, node{Object: obj, kind: c.kind.GroupKind()})
			}
		}
	}
	return roots
}

// protect sets Protecting, DeniedBy, Required and CoveredBy for the deletion of the roots' trees.
// XRs that are in a tree, compose part of one or no longer run their pipeline protect nothing.
func (e *Engine) protect(ctx context.Context, effects *Effects, roots ...node) {
	policies := e.watches.Policies()
	if !policies.DenyDeletions() {
		return
	}
	nodes := e.tree(ctx, roots)
	requiring, ignored := e.dependentsOfTree(nodes)
	// Two teardowns that require each other's resources would wait forever.
	inTeardown := slices.ContainsFunc(roots, func(n node) bool { return n.inTeardown })
	protecting := map[Dependent]bool{}
	for i, n := range nodes {
		policy := policies.Of(n.kind)
		if policy.Deletion != store.Deny || n.allowed || n.GetDeletionTimestamp() != nil {
			continue
		}
		effects.CoveredBy = max(effects.CoveredBy, policy.Name)
		maps.DeleteFunc(requiring[i], func(d Dependent, remains bool) bool {
			return !remains || ignored.Has(objectKey{d.Kind.GroupKind(), d.XR}) || inTeardown && e.isDeleting(d)
		})
		if len(requiring[i]) > 0 && effects.DeniedBy == "" {
			effects.DeniedBy, effects.Required = policy.Name, n.kind
		}
		maps.Copy(protecting, requiring[i])
	}
	for d := range protecting {
		effects.Protecting.add(d)
	}
}

// dependentsOfTree returns the XRs that require each node, and the nodes with the XRs that compose them.
func (e *Engine) dependentsOfTree(nodes []node) (requiring []map[Dependent]bool, ignored sets.Set[objectKey]) {
	ignored = sets.New[objectKey]()
	requiring = make([]map[Dependent]bool, len(nodes))
	for i, n := range nodes {
		ignored.Insert(objectKey{n.kind, n.key()})
		var composing map[Dependent]bool
		composing, requiring[i] = e.dependentsOf(n.kind, n)
		for d := range composing {
			ignored.Insert(objectKey{d.Kind.GroupKind(), d.XR})
		}
	}
	return requiring, ignored
}

func (e *Engine) isDeleting(d Dependent) bool {
	obj, _ := e.Graph().XR(d.Kind.GroupKind(), d.XR)
	return obj != nil && obj.GetDeletionTimestamp() != nil
}

type objectKey struct {
	kind schema.GroupKind
	name types.NamespacedName
}
