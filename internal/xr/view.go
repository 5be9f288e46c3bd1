// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/jsonhash"
)

// View returns the object as functions receive it. It omits the resource version, managed fields
// and last-applied annotation, so that cached and live objects look the same. It does not modify
// the object. The result shares nested values with it and is read-only.
func View(u *unstructured.Unstructured) map[string]any {
	metadata, ok := u.Object["metadata"].(map[string]any)
	if !ok {
		return maps.Clone(u.Object)
	}
	trimmed := maps.Clone(metadata)
	delete(trimmed, "resourceVersion")
	delete(trimmed, "managedFields")
	// Templates often copy an XR's annotations to composed resources, where these would be wrong.
	for _, hidden := range []string{
		corev1.LastAppliedConfigAnnotation, v1.AnnotationGeneratedNames, v1.AnnotationRestoreAfter, v1.AnnotationReselected,
		v1.AnnotationCopiedFrom, // on a Secret, where it is no change to preview
	} {
		annotations, _ := trimmed["annotations"].(map[string]any)
		switch {
		case annotations[hidden] == nil:
		case len(annotations) == 1:
			delete(trimmed, "annotations")
		default:
			trimmed["annotations"] = withField(annotations, nil, hidden)
		}
	}

	view := maps.Clone(u.Object)
	view["metadata"] = trimmed
	return view
}

// ChangeHash returns a hash that changes when an update to the XR should trigger a reconcile. It
// covers the View, without the health and status.observedGeneration. For the Synced and Ready
// conditions it covers only status and reason; otherwise a varying error message would cause a
// reconcile loop. Hashes are comparable only within one process.
func ChangeHash(u *unstructured.Unstructured) uint64 {
	view := View(New(u, false).WithoutHealth().Unstructured)
	if status, ok := view["status"].(map[string]any); ok {
		if conditions, ok := status["conditions"].([]any); ok {
			status = maps.Clone(status)
			status["conditions"] = withoutMessages(conditions)
			status[FieldObservedGeneration] = status[FieldObservedGeneration] == int64(-1) // the default must be replaced
			view["status"] = status
		}
	}
	// Functions do not receive this annotation, but a user removes it to allow deletions.
	return jsonhash.Of([]any{view, New(u, false).IsReselected()})
}

func withoutMessages(conditions []any) []any {
	out := slices.Clone(conditions)
	for i, c := range out {
		condition, ok := c.(map[string]any)
		if !ok {
			continue
		}
		if t := condition["type"]; t == commonv1.TypeSynced || t == commonv1.TypeReady {
			out[i] = map[string]any{"type": t, "status": condition["status"], "reason": condition["reason"]}
		}
	}
	return out
}

// SpecHash returns a hash of the spec without the references that the operator keeps up to date. Hashes are
// comparable only within one process.
func (x XR) SpecHash() uint64 {
	x = x.Fork()
	x.set(nil, x.machinery("resourceRefs")...)
	if x.CompositionUpdatePolicy() != string(v1.UpdateManual) {
		x.SetCompositionRevisionRef("")
	}
	return jsonhash.Of(x.Object["spec"])
}

// SelectionHash returns a hash of the fields of SpecHash that select the XR's revision.
func (x XR) SelectionHash() uint64 {
	fields := []any{x.CompositionRef(), x.CompositionUpdatePolicy(), nestedValue(x.Object, x.machinery("compositionRevisionSelector")...)}
	if x.CompositionUpdatePolicy() == string(v1.UpdateManual) {
		fields = append(fields, x.CompositionRevisionRef())
	}
	return jsonhash.Of(fields)
}

// IsComposed reports whether another XR composes this XR or its claim, whose annotations it receives.
func (x XR) IsComposed() bool { return x.annotation(v1.AnnotationCompositionResourceName) != "" }
