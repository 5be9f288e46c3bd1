// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// A GetFunc returns an object, or nil if it does not exist. The caller must not modify it.
type GetFunc func(context.Context, dependency.Reference) (*unstructured.Unstructured, error)

// CascadeEffectOf returns the effect on an object of deleting its XR. The XR first orphans the twins
// that a hold has paused.
func CascadeEffectOf(obj *unstructured.Unstructured) xr.Effect {
	if protect.OrphansWithXR(obj) {
		return xr.EffectOrphans
	}
	return EffectOf(obj)
}

// ProtectedBelow returns the protected resources that are deleted with an XR or claim, at any depth.
// After an error it returns those that it could read.
func ProtectedBelow(ctx context.Context, top *unstructured.Unstructured, rules *protect.Rules, get GetFunc) (found []xr.HeldResource, failure error) {
	seen := sets.New(top.GetUID())
	for queue := []*unstructured.Unstructured{top}; len(queue) > 0; queue = queue[1:] {
		parent := queue[0]
		for _, ref := range storedRefs(parent) {
			if err := ctx.Err(); err != nil {
				return found, err
			}
			child, err := get(ctx, ref)
			if err != nil {
				failure = cmp.Or(failure, fmt.Errorf("cannot read %s: %w", ref, err))
			}
			if child == nil || !owns(parent, child) || seen.Has(child.GetUID()) {
				continue
			}
			seen.Insert(child.GetUID())
			queue = append(queue, child)
			name := child.GetAnnotations()[v1.AnnotationCompositionResourceName]
			if name != "" && rules.Classify(protect.Subject{Object: child, XR: parent, Composition: xr.Of(parent).CompositionRef(), ResourceName: name}) == protect.Protected {
				found = append(found, xr.HeldResource{ObjectID: xr.IDOf(child), ResourceName: name, Reason: xr.HoldProtected, Effect: CascadeEffectOf(child)})
			}
		}
	}
	return found, failure
}

// ReadResources returns the objects of the selected kinds that an XR references, without running its
// pipeline. They become dependencies. It continues after a failed read, and then reports false.
func (c *Composer) ReadResources(ctx context.Context, in Input, selects func(schema.GroupKind) bool) (found []*unstructured.Unstructured, complete bool) {
	s := c.newScope(in)
	if s.limitReferences(ctx) != nil {
		return nil, false
	}
	complete = true
	for _, ref := range s.state.ResourceRefs() {
		if !selects(ref.GVK.GroupKind()) {
			continue
		}
		o, err := s.read(ctx, ref)
		if o != nil {
			found = append(found, o.Object)
		}
		complete = complete && (err == nil || errors.Is(err, errUnserved))
	}
	return found, complete
}
