// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
)

// detachUsage removes the labels that mark an undesired Usage as composed. With them, its deletion
// waits for its using object. They therefore stay while that object is on its way out too, so that
// the used object outlives it. Other kinds keep the labels, which saves a write.
func (s *scope) detachUsage(ctx context.Context, o *render.Observation) error {
	if !protectionv1beta1.IsUsage(o.Ref.GVK.GroupKind()) || o.Object.GetLabels()[v1.LabelComposite] == "" {
		return nil
	}
	if leaving, err := s.isLeaving(ctx, usageObject(o, "by")); leaving || err != nil {
		return err
	}
	return s.patchMetadata(ctx, o, "labels", map[string]any{v1.LabelComposite: nil, v1.LabelClaimName: nil, v1.LabelClaimNamespace: nil})
}

// usageObject returns the object in a Usage's spec.by or spec.of. Its name is empty if there is none.
func usageObject(usage *render.Observation, side string) dependency.Reference {
	field := func(path ...string) string {
		value, _, _ := unstructured.NestedString(usage.Object.Object, append([]string{"spec", side}, path...)...)
		return value
	}
	return dependency.Reference{
		GVK: schema.FromAPIVersionAndKind(field("apiVersion"), field("kind")), Namespace: usage.Ref.Namespace, Name: field("resourceRef", "name"),
	}
}

// maxOwnerDepth limits the search through owner references, which users can make cyclic.
const maxOwnerDepth = 10

// isLeaving reports whether the object is undesired, or is controlled, at any depth, by an object
// that is. An owner that cannot be watched is not an XR, so the search ends there.
func (s *scope) isLeaving(ctx context.Context, ref dependency.Reference) (bool, error) {
	for depth := 0; depth < maxOwnerDepth && ref.Name != ""; depth++ {
		found, err := s.read(ctx, ref)
		if err != nil && !isUnwatchable(err) {
			return false, fmt.Errorf("cannot check whether %s is deleted too: %w", ref, err)
		}
		if found == nil {
			break
		}
		object := found.Object
		if slices.ContainsFunc(s.plan.Delete, func(o *render.Observation) bool { return o.Object.GetUID() == object.GetUID() }) {
			return true, nil
		}
		owner := metav1.GetControllerOfNoCopy(object)
		if owner == nil || owner.UID == s.in.XR.GetUID() {
			break
		}
		ref = dependency.Reference{GVK: schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind), Namespace: object.GetNamespace(), Name: owner.Name}
	}
	return false, nil
}
