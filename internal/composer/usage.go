// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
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
	if leaving, err := s.isLeaving(ctx, usingObject(o)); leaving || err != nil {
		return err
	}
	return s.patchMetadata(ctx, o, "labels", map[string]any{v1.LabelComposite: nil, v1.LabelClaimName: nil, v1.LabelClaimNamespace: nil})
}

// usingObject returns the object in a Usage's spec.by. Its name is empty if there is none.
func usingObject(usage *render.Observation) dependency.Reference {
	field := func(path ...string) string {
		value, _, _ := unstructured.NestedString(usage.Object.Object, append([]string{"spec", "by"}, path...)...)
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
		object, err := s.latestInScope(ctx, ref)
		if err != nil {
			return false, fmt.Errorf("cannot check whether %s is deleted too: %w", ref, err)
		}
		if object == nil {
			break
		}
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

// latestInScope is like latest, but ignores the namespace if the kind is cluster-scoped. It returns
// nil if the kind cannot be watched, and starts no watch that would fail.
func (s *scope) latestInScope(ctx context.Context, ref dependency.Reference) (*unstructured.Unstructured, error) {
	version, err := s.in.Record.Probe(ctx, ref, true)
	switch {
	case err == nil && version == "", apierrors.IsForbidden(err):
		return nil, nil
	case err != nil:
		return nil, err
	}
	ref.GVK.Version = version
	objects, err := s.in.Record.Depend(ctx, ref)
	switch {
	case isUnserved(err):
		return nil, nil
	case err != nil:
		return nil, err
	case !objects.Namespaced():
		ref.Namespace = ""
	}
	return s.latest(ctx, objects, ref)
}
