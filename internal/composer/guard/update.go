// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package guard

import (
	"encoding/json"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// An Update is a server-side apply of an existing object.
type Update struct {
	Live, Desired *unstructured.Unstructured
	Manager       string
}

// hasApplied reports whether the field manager owns a field of the stored object. An apply that omits
// such a field removes it.
func (u Update) hasApplied(path ...string) bool {
	return slices.ContainsFunc(xr.ManagedFields(u.Live), func(e xr.ManagedFieldsEntry) bool {
		return e.Applied && e.Manager == u.Manager && e.Owns(path...)
	})
}

// IsDestructive reports whether deleting the managed resource may destroy its external resource after the update,
// and the resume that follows it, although it would orphan it now. It assumes that a policy that the update removes
// gets the default, which destroys.
func (u Update) IsDestructive() bool {
	if !protection.Orphans(u.Live) {
		return false
	}
	desired, _ := u.Desired.Object["spec"].(map[string]any)
	policies := map[string]any{}
	for _, field := range protection.PolicyFields {
		if desired[field] != nil || u.hasApplied("spec", field) {
			policies[field] = desired[field]
		}
	}
	return !OrphansAfterResume(withSpec(u.Live, policies), u.Desired)
}

// OrphansAfterResume is like protection.Orphans, but includes the policies that ResumePatch restores.
func OrphansAfterResume(applied, desired *unstructured.Unstructured) bool {
	if xr.IsPausedByHold(applied) {
		restored, _ := ResumePatch(applied, desired)["spec"].(map[string]any)
		applied = withSpec(applied, restored)
	}
	return protection.Orphans(applied)
}

// ResumePatch returns the JSON merge patch that undoes a pause and an unfinished prune, except in the fields
// that the pipeline sets.
func ResumePatch(paused, desired *unstructured.Unstructured) map[string]any {
	patch := protection.PausePatch(false)
	if xr.Of(desired).Paused() {
		unstructured.RemoveNestedField(patch, "metadata", "annotations", v1.AnnotationPaused)
	}
	var former map[string]any
	if json.Unmarshal([]byte(paused.GetAnnotations()[v1.AnnotationPausedByHold]), &former) == nil && former != nil {
		spec, _ := desired.Object["spec"].(map[string]any)
		policies, _ := protection.OrphanSpec(paused) // A tenant may be able to write the annotation.
		maps.DeleteFunc(former, func(field string, _ any) bool { return spec[field] != nil || policies[field] == nil })
		patch["spec"] = former
	}
	return patch
}

// withSpec returns a shallow copy of the object with some fields of its spec replaced.
func withSpec(obj *unstructured.Unstructured, fields map[string]any) *unstructured.Unstructured {
	stored, _ := obj.Object["spec"].(map[string]any)
	spec := map[string]any{}
	maps.Copy(spec, stored)
	maps.Copy(spec, fields)
	content := maps.Clone(obj.Object)
	content["spec"] = spec
	return &unstructured.Unstructured{Object: content}
}

// ExternalNameOf returns the object's external name, or "".
func ExternalNameOf(obj *unstructured.Unstructured) string { return protection.ExternalName.In(obj) }
