// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// SecretResource is the resource of Secrets.
var SecretResource = corev1.SchemeGroupVersion.WithResource("secrets")

// SecretRef returns the reference to a Secret.
func SecretRef(name types.NamespacedName) dependency.Reference {
	return dependency.Reference{GVK: corev1.SchemeGroupVersion.WithKind("Secret"), Namespace: name.Namespace, Name: name.Name}
}

// IsCustom reports whether the kind can be that of an XR, a claim or a managed resource.
func IsCustom(ref dependency.Reference) bool {
	return strings.Contains(ref.GVK.Group, ".") && !strings.HasSuffix(ref.GVK.Group, ".k8s.io")
}

// ParentRef returns the reference to the object's controller, or else to its claim.
func ParentRef(obj *unstructured.Unstructured) dependency.Reference {
	if owner := metav1.GetControllerOfNoCopy(obj); owner != nil {
		return dependency.Reference{GVK: schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind), Namespace: obj.GetNamespace(), Name: owner.Name}
	}
	return ClaimOf(obj)
}

// UsageObject returns the object in a Usage's spec.by or spec.of. Its name is empty if there is none.
func UsageObject(usage *Observation, side string) dependency.Reference {
	field := func(path ...string) string {
		value, _, _ := unstructured.NestedString(usage.Object.Object, append([]string{"spec", side}, path...)...)
		return value
	}
	return dependency.Reference{
		GVK: schema.FromAPIVersionAndKind(field("apiVersion"), field("kind")), Namespace: usage.Ref.Namespace, Name: field("resourceRef", "name"),
	}
}

// Distinct keeps the first reference to each object. It modifies refs.
func Distinct(refs []dependency.Reference) []dependency.Reference {
	seen := map[Identity]bool{}
	return slices.DeleteFunc(refs, func(ref dependency.Reference) (duplicate bool) {
		duplicate = seen[IdentityOf(ref)]
		seen[IdentityOf(ref)] = true
		return duplicate
	})
}

// KubectlTarget returns the arguments that name an object for kubectl, as in "kind.group/name -n namespace".
func KubectlTarget(ref dependency.Reference) string {
	target := strings.ToLower(ref.GVK.GroupKind().String()) + "/" + ref.Name
	if ref.Namespace != "" {
		target += " -n " + ref.Namespace
	}
	return target
}

// EffectOf returns the effect of deleting the object as it is.
func EffectOf(obj *unstructured.Unstructured) xr.Effect {
	if protection.Orphans(obj) {
		return xr.EffectOrphans
	}
	_, isClaim := xr.BoundXR(obj)
	deletesXR := isClaim && xr.Of(obj).HasFinalizer(v1.FinalizerClaim)
	if deletesXR || xr.IsComposite(obj) || protectionv1beta1.IsUsage(obj.GroupVersionKind().GroupKind()) {
		return xr.EffectDeletes
	}
	return xr.EffectDestroys
}

// CascadeEffectOf returns the effect on an object of deleting its XR. The XR first orphans the sharers
// that a hold has paused.
func CascadeEffectOf(obj *unstructured.Unstructured) xr.Effect {
	if protection.OrphansWithXR(obj) || protection.IsKept(obj) {
		return xr.EffectOrphans
	}
	return EffectOf(obj)
}

// MetadataPatch returns a JSON merge patch that sets one field of an object's metadata.
func MetadataPatch(field string, value any) map[string]any {
	return map[string]any{"metadata": map[string]any{field: value}}
}
