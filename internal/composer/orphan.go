// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// These functions let the plugin prepare a whole XR as a prune prepares a nested one, so that the operator
// can finish or undo that work. They do not modify their arguments, and each patch is a new JSON merge patch.

// StoredRefs returns the references of an XR or claim, and nothing for any other object.
func StoredRefs(obj *unstructured.Unstructured) []dependency.Reference { return storedRefs(obj) }

// Owns reports whether a child that the parent references is deleted with it.
func Owns(parent, child *unstructured.Unstructured) bool { return owns(parent, child) }

// PausePatch pauses an object until it is deleted, or its XR applies it again.
func PausePatch() map[string]any { return pausePatch(true) }

// OrphanPatch is a PausePatch that also makes a managed resource orphan its external resource. The
// pause keeps the provider from restoring the owner reference of the connection Secret.
func OrphanPatch(obj *unstructured.Unstructured) (map[string]any, error) {
	patch := pausePatch(true)
	if protect.Orphans(obj) {
		return patch, nil
	}
	spec, _ := protect.OrphanSpec(obj)
	return patch, replacePolicies(patch, &render.Observation{Object: obj}, spec)
}

// DetachPatch removes the owners of a composed resource or a connection Secret.
func DetachPatch(obj *unstructured.Unstructured) map[string]any {
	return detachPatch(&render.Observation{Name: obj.GetAnnotations()[v1.AnnotationCompositionResourceName], Object: obj})
}
