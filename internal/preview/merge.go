// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"encoding/json"
	"errors"
	"maps"
	"reflect"

	jsonpatch "github.com/evanphx/json-patch/v5"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/jsonmergepatch"
	"k8s.io/apimachinery/pkg/util/uuid"

	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// merge returns a copy of live with the desired fields, and without those that only the previous
// configuration has. Lists are replaced as a whole.
func merge(previous map[string]any, desired, live *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	if previous == nil {
		previous = map[string]any{}
	}
	original, originalErr := json.Marshal(previous)
	modified, modifiedErr := desired.MarshalJSON()
	current, currentErr := live.MarshalJSON()
	if err := errors.Join(originalErr, modifiedErr, currentErr); err != nil {
		return nil, err
	}
	patch, err := jsonmergepatch.CreateThreeWayJSONMergePatch(original, modified, current)
	if err != nil {
		return nil, err
	}
	if current, err = jsonpatch.MergePatch(current, patch); err != nil {
		return nil, err
	}
	merged := &unstructured.Unstructured{}
	if err := merged.UnmarshalJSON(current); err != nil {
		return nil, err
	}
	if !reflect.DeepEqual(merged.Object["spec"], live.Object["spec"]) {
		merged.SetGeneration(live.GetGeneration() + 1)
	}
	return merged, nil
}

// asCreated returns a copy of the object with the metadata that the API server would add.
func asCreated(obj *unstructured.Unstructured) *unstructured.Unstructured {
	obj = obj.DeepCopy()
	obj.SetUID(uuid.NewUUID())
	obj.SetGeneration(1)
	obj.SetCreationTimestamp(metav1.Now())
	return obj
}

// asRecreated is like asCreated for the successor of a stored object. If that is an XR, the successor
// does not inherit its references to generated names, which would make it look restored.
func asRecreated(stored *unstructured.Unstructured) *unstructured.Unstructured {
	obj := asCreated(&unstructured.Unstructured{Object: withoutStatus(stored)})
	for _, legacy := range []bool{false, true} {
		if x := xr.New(obj, legacy); x.HasResourceRefs() && xr.RecordsNames(stored) {
			x.SetResourceRefs(nil)
		}
	}
	return obj
}

// editable returns the object without server-set metadata, or nil. Only the top-level map and the
// metadata map are copies.
func editable(obj *unstructured.Unstructured) map[string]any {
	if obj == nil {
		return nil
	}
	view := xr.View(obj)
	for _, field := range []string{"uid", "generation", "creationTimestamp"} {
		unstructured.RemoveNestedField(view, "metadata", field)
	}
	return view
}

// recordApply updates the annotation of a client-side apply as kubectl does, if the object has one.
func recordApply(obj metav1.Object, manifest *unstructured.Unstructured) error {
	annotations := obj.GetAnnotations()
	if annotations[corev1.LastAppliedConfigAnnotation] == "" {
		return nil
	}
	own := map[string]string{} // kubectl records an empty map too.
	maps.Copy(own, manifest.GetAnnotations())
	delete(own, corev1.LastAppliedConfigAnnotation)
	manifest = manifest.DeepCopy()
	manifest.SetAnnotations(own)
	data, err := manifest.MarshalJSON()
	annotations[corev1.LastAppliedConfigAnnotation] = string(data)
	obj.SetAnnotations(annotations)
	return err
}
