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

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// printReferrers names the managed resources that stay, but refer to an object that the prune destroys.
// A provider resolves a selector once, and may have chosen a held object, such as a former encryption key.
func (c *command) printReferrers(ctx context.Context, w io.Writer, roots []*root, r *report) {
	lines := make([][]string, len(roots))
	errs := make([]error, len(roots))
	forEach(ctx, len(roots), func(i int) { lines[i], errs[i] = c.describeReferrers(ctx, roots[i], r) })
	printList(w, "These resources stay, but refer to a resource that is destroyed. They may stop working, or lose their data:", sets.New(slices.Concat(lines...)...))
	if err := firstError(errs); err != nil {
		c.Warnf("cannot check whether the resources that stay refer to those that are destroyed: %v", err)
	}
}

// describeReferrers returns the lines for the objects that it can read, and the first error.
func (c *command) describeReferrers(ctx context.Context, root *root, r *report) (lines []string, _ error) {
	var destroyed []xr.HeldResource
	for _, h := range root.holds {
		destroyed = append(destroyed, h.Resources...)
	}
	destroyed = slices.DeleteFunc(destroyed, func(res xr.HeldResource) bool { return !isDestroyed(res) })
	if len(destroyed) == 0 {
		return nil, nil
	}
	objects, err := c.readBelow(ctx, c.outermost(ctx, root.object.Unstructured))
	for _, obj := range objects {
		if obj.GetDeletionTimestamp() != nil || isDestroyed(r.rows[obj.GetUID()].HeldResource) {
			continue
		}
		for _, ref := range protection.References(obj) {
			for _, target := range destroyed {
				if ref.MayName(obj, target.ObjectID) {
					lines = append(lines, fmt.Sprintf("%s: %s names %s", nameOf(xr.IDOf(obj)), ref.Path, nameOf(target.ObjectID)))
				}
			}
		}
	}
	return lines, err
}

// outermost returns the highest XR or claim above the object that the user can read, or the object.
func (c *command) outermost(ctx context.Context, obj *unstructured.Unstructured) *unstructured.Unstructured {
	seen := sets.New(obj.GetUID())
	for {
		parent, _ := c.claimOf(ctx, obj)
		if owner := metav1.GetControllerOfNoCopy(obj); owner != nil {
			parent, _ = c.get(ctx, xr.ObjectID{APIVersion: owner.APIVersion, Kind: owner.Kind, Namespace: obj.GetNamespace(), Name: owner.Name, UID: owner.UID})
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
		failure = cmp.Or(failure, firstError(slices.DeleteFunc(errs, meta.IsNoMatchError)))
		for _, child := range children {
			if child != nil && !seen.Has(child.GetUID()) && model.Owns(objects[i], child) {
				seen.Insert(child.GetUID())
				objects = append(objects, child)
			}
		}
	}
	return objects, failure
}
