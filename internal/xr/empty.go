// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// filledReferences are the references of XRs and claims that the operator fills in.
var filledReferences = [][]string{
	{"spec", "compositionRef"}, {"spec", "crossplane", "compositionRef"},
	{"spec", "compositionRevisionRef"}, {"spec", "crossplane", "compositionRevisionRef"},
	{"spec", "resourceRefs"}, {"spec", "crossplane", "resourceRefs"},
	{"spec", "resourceRef"}, {"spec", "writeConnectionSecretToRef"},
}

// WithoutEmptyReferences returns what to apply for a composed resource whose live object, which may
// be nil, is an XR or a claim. Templates render unset references as empty values. Applying one would
// erase the value that the object's own controller fills in, and the two would overwrite each other.
// A value that manager has applied before is applied again, because omitting it would remove it and
// change the selection. Neither object is modified.
func WithoutEmptyReferences(desired, live *unstructured.Unstructured, manager string) *unstructured.Unstructured {
	if live == nil || !slices.ContainsFunc(live.GetFinalizers(), func(f string) bool { return f == v1.FinalizerComposite || f == v1.FinalizerClaim }) {
		return desired
	}
	out := desired.Object
	for _, path := range filledReferences {
		value := nestedValue(out, path...)
		if value != nil && isEmpty(value) {
			out = withField(out, appliedValue(live, manager, path), path...)
			continue
		}
		// All fields of a reference are required, so a partial one takes the others from the object.
		ref, _ := value.(map[string]any)
		for key, field := range ref {
			leaf := append(slices.Clone(path), key)
			if filled := nestedString(live.Object, leaf...); field == "" && filled != "" {
				out = withField(out, filled, leaf...)
			}
		}
	}
	return &unstructured.Unstructured{Object: out}
}

// appliedValue returns the value at path if manager has applied it and it is not empty, or nil.
func appliedValue(live *unstructured.Unstructured, manager string, path []string) any {
	value := nestedValue(live.Object, path...)
	hasApplied := func(e ManagedFieldsEntry) bool { return e.Applied && e.Manager == manager && e.Owns(path...) }
	if isEmpty(value) || !slices.ContainsFunc(ManagedFields(live), hasApplied) {
		return nil
	}
	return value
}

// isEmpty reports whether the value is an empty list, or an object that has only empty strings.
func isEmpty(value any) bool {
	if list, ok := value.([]any); ok {
		return len(list) == 0
	}
	fields, ok := value.(map[string]any)
	for _, field := range fields {
		if field != "" {
			return false
		}
	}
	return ok
}
