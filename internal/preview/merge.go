// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"encoding/json"
	"errors"
	"maps"
	"reflect"
	"slices"

	jsonpatch "github.com/evanphx/json-patch/v5"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/jsonmergepatch"
	"k8s.io/apimachinery/pkg/util/uuid"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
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

// lastApplied returns the configuration that a new manifest replaces: that of a client-side apply,
// or else that of kubectl or the only other user of server-side apply. It may return nil.
func lastApplied(live *unstructured.Unstructured) map[string]any {
	previous := &unstructured.Unstructured{}
	if previous.UnmarshalJSON([]byte(live.GetAnnotations()[corev1.LastAppliedConfigAnnotation])) == nil {
		return editable(previous)
	}
	appliers := slices.DeleteFunc(xr.ManagedFields(live), func(e xr.ManagedFieldsEntry) bool {
		isOperator := v1.IsOwner(e.Manager) || e.Manager == v1.ClaimFieldManager || opsv1alpha1.IsFieldManager(e.Manager)
		return !e.Applied || e.Subresource != "" || isOperator
	})
	i := slices.IndexFunc(appliers, func(e xr.ManagedFieldsEntry) bool { return e.Manager == "kubectl" || len(appliers) == 1 })
	if i < 0 {
		return nil
	}
	previous.Object = apply.Owned(live, appliers[i].Manager, "")
	for field, entries := range map[string]map[string]string{"labels": live.GetLabels(), "annotations": live.GetAnnotations()} {
		for key, value := range entries {
			if appliers[i].Owns("metadata", field, key) {
				_ = unstructured.SetNestedField(previous.Object, value, "metadata", field, key) // The path has only maps.
			}
		}
	}
	return previous.Object
}

// mergeManifest merges a manifest into the stored object, like kubectl apply.
func mergeManifest(manifest, live *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	previous := lastApplied(live)
	manifest = manifest.DeepCopy()
	// Omitting one of these maps removes the entries that were applied, not those of controllers.
	shared := [][]string{{"metadata", "labels"}, {"metadata", "annotations"}}
	if live.GetAnnotations()[corev1.LastAppliedConfigAnnotation] == "" {
		shared = append(shared, []string{"spec", "crossplane"}) // A client-side apply does remove all of it.
	}
	for _, path := range shared {
		_, applied, _ := unstructured.NestedFieldNoCopy(previous, path...)
		if _, desired, _ := unstructured.NestedFieldNoCopy(manifest.Object, path...); applied && !desired {
			_ = unstructured.SetNestedMap(manifest.Object, map[string]any{}, path...) // Validation reports a wrong type.
		}
	}
	return merge(previous, manifest, live)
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
