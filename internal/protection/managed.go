// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Spec fields of MRs.
const (
	deletionPolicy     = "deletionPolicy"
	managementPolicies = "managementPolicies"
	// objectPolicy replaces managementPolicies in v1alpha1 of provider-kubernetes's legacy Object.
	objectPolicy = "managementPolicy"
)

// PolicyFields are the spec fields that decide whether deleting an MR destroys its external resource.
var PolicyFields = []string{deletionPolicy, managementPolicies, objectPolicy}

// IsManaged reports whether obj has the spec of an MR. An XR or a claim is never an MR, even if its
// XRD imitates one.
func IsManaged(obj *unstructured.Unstructured) bool {
	if hasAny(obj, "crossplane", "compositionRef", "compositionUpdatePolicy", "compositeDeletePolicy", "resourceRefs") {
		return false
	}
	if hasAny(obj, "forProvider") {
		return true
	}
	// Some MRs, such as provider-sql's MSSQL Database, have no forProvider.
	return hasAny(obj, "providerConfigRef") && hasAny(obj, deletionPolicy, managementPolicies)
}

// Orphans reports whether obj is an MR whose deletion leaves the external resource, whether or not
// its provider enables management policies. It follows the managed reconciler of crossplane-runtime
// v1 and v2. The deletion might not finish: a provider keeps its finalizer on an MR that is paused
// or whose policies it does not support.
func Orphans(obj *unstructured.Unstructured) bool {
	if !IsManaged(obj) {
		return false
	}
	if hasObjectPolicy(obj) {
		// The other values can stand for a stored list with Delete, which overrides deletionPolicy.
		policy := specString(obj, objectPolicy)
		return policy == "Observe" || policy == "ObserveCreateUpdate"
	}
	actions, _, err := unstructured.NestedStringSlice(obj.Object, "spec", managementPolicies)
	switch {
	case err != nil || slices.Contains(actions, "Delete"):
		return false
	case len(actions) == 0 || slices.Contains(actions, "*"):
		// A provider without management policies treats an empty list like the default.
		return isLegacy(obj) && specString(obj, deletionPolicy) == "Orphan"
	}
	// A provider without management policies refuses to reconcile this MR, so it deletes nothing.
	return true
}

// OrphanSpec returns the fields to merge-patch into the spec of an MR so that Orphans is true. ok is
// false if obj is not an MR or has no field that can orphan it.
//
// The patch never permits a change to the external resource that obj forbids. A fully managed legacy
// MR can finish deleting with any provider. Other MRs become observe-only, and can finish only if
// the provider enables management policies. The caller must remove any pause annotation.
func OrphanSpec(obj *unstructured.Unstructured) (spec map[string]any, ok bool) {
	if !IsManaged(obj) {
		return nil, false
	}
	spec = map[string]any{}
	if isLegacy(obj) {
		spec[deletionPolicy] = "Orphan"
	}
	switch {
	case hasObjectPolicy(obj):
		spec[objectPolicy] = "Observe"
	case isLegacy(obj) && createsAndUpdates(obj):
		spec[managementPolicies] = []any{"*"}
	case hasAny(obj, managementPolicies):
		spec[managementPolicies] = []any{"Observe"}
	}
	return spec, len(spec) > 0
}

func onlyObserves(obj *unstructured.Unstructured) bool {
	if hasObjectPolicy(obj) {
		return specString(obj, objectPolicy) == "Observe"
	}
	actions, _, _ := unstructured.NestedStringSlice(obj.Object, "spec", managementPolicies)
	return len(actions) > 0 && !slices.ContainsFunc(actions, func(action string) bool { return action != "Observe" && action != "LateInitialize" })
}

// wasNeverCreated needs evidence of a failed creation, and none of an external resource. An imported MR has
// no annotation about a creation, but has another Ready reason or an observation.
func wasNeverCreated(obj *unstructured.Unstructured) bool {
	status := commonv1.ConditionedStatus{Conditions: xr.New(obj, false).Conditions()}
	// A provider defaults the name before it resolves references, and adds its finalizer before it uses that name.
	if len(obj.GetFinalizers()) == 0 && len(status.Conditions) == 1 && status.GetCondition(commonv1.TypeSynced).Reason == commonv1.ReasonReconcileError {
		return true
	}
	observation, _, _ := unstructured.NestedFieldNoCopy(obj.Object, "status", "atProvider")
	if fields, _ := observation.(map[string]any); len(fields) > 0 || status.GetCondition(commonv1.TypeReady).Reason != commonv1.ReasonCreating {
		return false
	}
	// Upjet's creations are asynchronous, so crossplane-runtime records their start as a success. With the
	// Terraform CLI, Upjet has one reason for failed creations and updates.
	if reason := status.GetCondition("LastAsyncOperation").Reason; reason == "AsyncCreateFailure" || reason == "ApplyFailure" {
		return true
	}
	return obj.GetAnnotations()["crossplane.io/external-create-failed"] != "" && !hasCreated(obj)
}

// MayHavePassword is false for an MR that has only ever observed, and has therefore generated no password.
func MayHavePassword(mr *unstructured.Unstructured) bool { return hasCreated(mr) || !IsObserver(mr) }

func hasCreated(obj *unstructured.Unstructured) bool {
	return obj.GetAnnotations()["crossplane.io/external-create-succeeded"] != ""
}

// hasFound reports whether the provider has taken on an external resource that it did not create. That is also true
// for the moment between the provider's finalizer and its announcement of a creation.
func hasFound(mr *unstructured.Unstructured) bool {
	isCreating := mr.GetAnnotations()["crossplane.io/external-create-pending"] != "" && !IsReported(mr)
	return len(mr.GetFinalizers()) > 0 && !hasCreated(mr) && !isCreating && !wasNeverCreated(mr)
}

// IsReported is true once the provider of an MR has reported on an external resource that exists. Until then, it may
// be creating one, or may yet report an ID.
func IsReported(mr *unstructured.Unstructured) bool {
	return xr.Of(mr).HasCondition(commonv1.TypeReady) && xr.Of(mr).Condition(commonv1.TypeReady).Reason != commonv1.ReasonCreating
}

// isUntouched reports whether an MR has no finalizer, no status and no annotation about a creation.
func isUntouched(obj *unstructured.Unstructured) bool {
	status, _ := obj.Object["status"].(map[string]any)
	return len(obj.GetFinalizers()) == 0 && len(status) == 0 && len(CreationAnnotations(obj)) == 0
}

// CreationAnnotations returns the keys under which a provider has recorded its attempts to create an external resource.
func CreationAnnotations(mr *unstructured.Unstructured) (keys []string) {
	for key := range mr.GetAnnotations() {
		if strings.HasPrefix(key, "crossplane.io/external-create-") {
			keys = append(keys, key)
		}
	}
	return keys
}

// IsObserver reports whether obj is an MR that only observes. It is false if a prune has set those
// policies to orphan the MR, and has recorded the former ones as a JSON object.
func IsObserver(obj *unstructured.Unstructured) bool {
	return IsManaged(obj) && onlyObserves(obj) && !strings.HasPrefix(obj.GetAnnotations()[v1.AnnotationPausedByHold], "{")
}

// clusterScopedKinds are the protected Kubernetes kinds for which a manifest's namespace is ignored.
var clusterScopedKinds = []string{"Namespace", "PersistentVolume", "CustomResourceDefinition.apiextensions.k8s.io"}

// ConnectionSecret returns the Secret in spec.writeConnectionSecretToRef, and whether there is one.
// A namespaced object writes only to its own namespace. The reference is user input, so the caller
// must check that obj owns the Secret before changing it.
func ConnectionSecret(obj *unstructured.Unstructured) (types.NamespacedName, bool) {
	namespace := cmp.Or(obj.GetNamespace(), specString(obj, connectionField, "namespace"))
	name := specString(obj, connectionField, "name")
	if namespace == "" || name == "" {
		return types.NamespacedName{}, false
	}
	return types.NamespacedName{Namespace: namespace, Name: name}, true
}

// manifest returns the manifest of a provider-kubernetes Object without copying it, or nil.
func manifest(obj *unstructured.Unstructured) *unstructured.Unstructured {
	if withoutScope(obj.GroupVersionKind().GroupKind()) != (schema.GroupKind{Group: "kubernetes.crossplane.io", Kind: "Object"}) {
		return nil
	}
	value, _, _ := unstructured.NestedFieldNoCopy(obj.Object, "spec", "forProvider", "manifest")
	if content, ok := value.(map[string]any); ok {
		return &unstructured.Unstructured{Object: content}
	}
	return nil
}

// isLegacy reports whether the provider reads the deletionPolicy of an MR.
func isLegacy(obj *unstructured.Unstructured) bool {
	return obj.GetNamespace() == "" && hasAny(obj, deletionPolicy) && specString(obj, "providerConfigRef", "kind") == ""
}

func hasObjectPolicy(obj *unstructured.Unstructured) bool {
	return obj.GetAPIVersion() == "kubernetes.crossplane.io/v1alpha1" && obj.GetKind() == "Object"
}

func createsAndUpdates(obj *unstructured.Unstructured) bool {
	actions, _, _ := unstructured.NestedStringSlice(obj.Object, "spec", managementPolicies)
	if slices.Contains(actions, "*") {
		return true
	}
	return slices.Contains(actions, "Create") && slices.Contains(actions, "Update")
}

func hasAny(obj *unstructured.Unstructured, specFields ...string) bool {
	spec, _ := obj.Object["spec"].(map[string]any)
	return slices.ContainsFunc(specFields, func(name string) bool { return spec[name] != nil })
}

func specString(obj *unstructured.Unstructured, path ...string) string {
	value, _, _ := unstructured.NestedString(obj.Object, append([]string{"spec"}, path...)...)
	return value
}
