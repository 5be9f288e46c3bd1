// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// CascadeEffectOf returns the effect on an object of deleting its XR. The XR first orphans the twins
// that a hold has paused.
func CascadeEffectOf(obj *unstructured.Unstructured) xr.Effect {
	if protect.OrphansWithXR(obj) {
		return xr.EffectOrphans
	}
	return EffectOf(obj)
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
