// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package prune

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// printReferrers names the managed resources that stay, but refer to an object that the prune destroys.
// A provider resolves a selector once, and may have chosen a held object, such as a former encryption key.
func (c *command) printReferrers(ctx context.Context, w io.Writer, roots []*root, r *report) {
	tops, destroyed := c.destroyedByTree(ctx, roots)
	lines := make([][]string, len(tops))
	errs := make([]error, len(tops))
	forEach(ctx, len(tops), func(i int) { lines[i], errs[i] = c.describeReferrers(ctx, tops[i], destroyed[tops[i].GetUID()], r) })
	printList(w, "These resources stay, but refer to a resource that is destroyed. They may stop working, or lose their data:", sets.New(slices.Concat(lines...)...))
	if err := cmp.Or(errs...); err != nil {
		c.Warnf("cannot check whether the resources that stay refer to those that are destroyed: %v", err)
	}
}

// destroyedByTree returns the outermost XRs and claims, and what is destroyed below each. Many roots can be in one tree.
func (c *command) destroyedByTree(ctx context.Context, roots []*root) (tops []*unstructured.Unstructured, byTop map[types.UID][]xr.HeldResource) {
	above := make([]*unstructured.Unstructured, len(roots))
	destroyed := make([][]xr.HeldResource, len(roots))
	var owners sync.Map
	forEach(ctx, len(roots), func(i int) {
		for _, h := range roots[i].holds {
			destroyed[i] = append(destroyed[i], h.Resources...)
		}
		if destroyed[i] = slices.DeleteFunc(destroyed[i], func(res xr.HeldResource) bool { return !isDestroyed(res) }); len(destroyed[i]) > 0 {
			above[i] = c.outermost(ctx, roots[i].object.Unstructured, &owners)
		}
	})
	byTop = map[types.UID][]xr.HeldResource{}
	for i, top := range above {
		if top == nil {
			continue
		}
		if byTop[top.GetUID()] == nil {
			tops = append(tops, top)
		}
		byTop[top.GetUID()] = append(byTop[top.GetUID()], destroyed[i]...)
	}
	return tops, byTop
}

// describeReferrers returns the lines for the objects that it can read, and the first error.
func (c *command) describeReferrers(ctx context.Context, top *unstructured.Unstructured, destroyed []xr.HeldResource, r *report) (lines []string, _ error) {
	objects, err := c.readBelow(ctx, top)
	for _, obj := range objects {
		if obj.GetDeletionTimestamp() != nil || isDestroyed(r.rows[obj.GetUID()].HeldResource) {
			continue
		}
		for _, ref := range referencesOf(obj) {
			for _, target := range destroyed {
				if ref.mayName(obj, target.ObjectID) {
					lines = append(lines, fmt.Sprintf("%s: %s names %s", nameOf(xr.IDOf(obj)), ref.Path, nameOf(target.ObjectID)))
				}
			}
		}
	}
	return lines, err
}

// outermost returns the highest XR or claim above the object that the user can read, or the object.
// owners has the read of each xr.ObjectID, which siblings share.
func (c *command) outermost(ctx context.Context, obj *unstructured.Unstructured, owners *sync.Map) *unstructured.Unstructured {
	seen := sets.New(obj.GetUID())
	for {
		parent, _ := c.claimOf(ctx, obj)
		if owner := metav1.GetControllerOfNoCopy(obj); owner != nil {
			id := xr.ObjectID{APIVersion: owner.APIVersion, Kind: owner.Kind, Namespace: obj.GetNamespace(), Name: owner.Name, UID: owner.UID}
			read, _ := owners.LoadOrStore(id, sync.OnceValues(func() (*unstructured.Unstructured, error) { return c.get(ctx, id) }))
			parent, _ = read.(func() (*unstructured.Unstructured, error))()
		}
		isObject := func(id xr.ObjectID) bool { return id.Kind == obj.GetKind() && id.Name == obj.GetName() }
		if parent == nil || seen.Has(parent.GetUID()) || !slices.ContainsFunc(resourcesOf(parent), isObject) {
			return obj
		}
		seen.Insert(parent.GetUID())
		obj = parent
	}
}

// readBelow returns an XR or claim, and the custom resources below it. It continues after an error.
func (c *command) readBelow(ctx context.Context, top *unstructured.Unstructured) (objects []*unstructured.Unstructured, failure error) {
	objects = append(objects, top)
	seen := sets.New(top.GetUID())
	for i := 0; i < len(objects); i++ {
		// The group of a custom resource has a dot.
		ids := slices.DeleteFunc(resourcesOf(objects[i]), func(id xr.ObjectID) bool { return !strings.Contains(id.APIVersion, ".") })
		children := make([]*unstructured.Unstructured, len(ids))
		errs := make([]error, len(ids))
		forEach(ctx, len(ids), func(j int) { children[j], errs[j] = c.get(ctx, ids[j]) })
		failure = cmp.Or(failure, cmp.Or(slices.DeleteFunc(errs, meta.IsNoMatchError)...))
		for _, child := range children {
			if child != nil && !seen.Has(child.GetUID()) && model.Owns(objects[i], child) {
				seen.Insert(child.GetUID())
				objects = append(objects, child)
			}
		}
	}
	return objects, failure
}
