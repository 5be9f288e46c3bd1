// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// transformOf returns the transform that the manager's cache uses for the object's kind.
func transformOf(o Options, object client.Object) toolscache.TransformFunc {
	options := cacheOptions(o, nil)
	for kind, config := range options.ByObject {
		for _, transform := range []toolscache.TransformFunc{config.Namespaces[o.Namespace].Transform, config.Transform} {
			if transform != nil && reflect.TypeOf(kind) == reflect.TypeOf(object) {
				return transform
			}
		}
	}
	return options.DefaultTransform
}

func TestOnlyCompositionsAreCachedWithTheirLastAppliedManifest(t *testing.T) {
	var o Options
	for _, object := range ownKinds(o) {
		object.SetAnnotations(map[string]string{corev1.LastAppliedConfigAnnotation: "{}", "other": "value"})
		if _, err := transformOf(o, object)(object); err != nil {
			t.Fatal(err)
		}
		_, want := object.(*v1.Composition)
		if got := object.GetAnnotations()[corev1.LastAppliedConfigAnnotation] != ""; got != want {
			t.Errorf("%T: the manifest is cached: got %t, want %t", object, got, want)
		}

		edited := object.DeepCopyObject().(client.Object)
		delete(edited.GetAnnotations(), "other")
		patch, err := client.MergeFrom(object).Data(edited)
		if err != nil || string(patch) != `{"metadata":{"annotations":{"other":null}}}` {
			t.Errorf("%T: got the patch %s and the error %v, want it to remove only the other annotation", object, patch, err)
		}
	}
}
