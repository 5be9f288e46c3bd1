// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"encoding/json"
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// The operator, admission and the plugin write the same JSON merge patches, so that each can finish or undo
// the work of another.

// PausePatch starts or ends a pause that also ends when the object is deleted, or its XR applies it again.
func PausePatch(paused bool) map[string]any {
	var value any
	if paused {
		value = "true"
	}
	return map[string]any{"metadata": map[string]any{"annotations": map[string]any{v1.AnnotationPaused: value, v1.AnnotationPausedByHold: value}}}
}

// OrphanPatch is a PausePatch that also makes an MR orphan its external resource, and records the former policies
// for a revert. The pause keeps the provider from restoring the owner reference of the connection Secret.
func OrphanPatch(obj *unstructured.Unstructured) (map[string]any, error) {
	patch := PausePatch(true)
	if Orphans(obj) {
		return patch, nil
	}
	spec, _ := OrphanSpec(obj)
	former := map[string]any{}
	for field := range spec {
		former[field], _, _ = unstructured.NestedFieldNoCopy(obj.Object, "spec", field)
	}
	encoded, err := json.Marshal(former)
	patch["spec"] = spec
	return patch, errors.Join(err, unstructured.SetNestedField(patch, string(encoded), "metadata", "annotations", v1.AnnotationPausedByHold))
}

// DetachPatch removes all owners, because the garbage collector would delete the object after the last of
// them. It keeps the resource name and records the former owner, so that an XR observes the object again after
// a revert. No Usage replays an earlier attempt to delete it.
//
// A Secret keeps xr.LabelKeptFor, by which admission selects it. The garbage collector may have sent its request
// already, and before Kubernetes 1.34 that request also deletes an object that has changed since.
func DetachPatch(obj *unstructured.Unstructured) map[string]any {
	labels := map[string]any{}
	if !IsSecret(obj) {
		labels[xr.LabelKeptFor] = nil
	} else if IsKept(obj) {
		labels[xr.LabelLeftover] = "true"
	}
	owner := obj.GetAnnotations()[v1.AnnotationDetached]
	if refs := obj.GetOwnerReferences(); owner == "" && len(refs) > 0 {
		owner = string(refs[0].UID)
	}
	if controller := metav1.GetControllerOfNoCopy(obj); controller != nil {
		owner = string(controller.UID)
	}
	return detachPatch(owner, labels)
}

// DetachSecretPatch is the DetachPatch of a Secret that an orphaned MR owns. It also labels the Secret, because a
// provider's reconcile in progress can restore the owner reference.
func DetachSecretPatch(mr, secret *unstructured.Unstructured) map[string]any {
	labels := map[string]any{xr.LabelKeptFor: string(xr.KeptAlsoFor(xr.KeptFor(secret), mr.GetUID())), xr.LabelLeftover: "true"}
	if team := mr.GetLabels()[v1.LabelClaimNamespace]; team != "" { // A namespaced XR adds its own team.
		labels[v1.LabelClaimNamespace] = team
	}
	return detachPatch(string(mr.GetUID()), labels)
}

func detachPatch(owner string, labels map[string]any) map[string]any {
	labels[xr.LabelTeardownGuard] = nil
	annotations := map[string]any{v1.AnnotationPrune: nil, v1.AnnotationHeld: nil, protectionv1beta1.AnnotationDeletionAttempt: nil}
	if owner != "" {
		annotations[v1.AnnotationDetached] = owner
	}
	return map[string]any{"metadata": map[string]any{"ownerReferences": nil, "labels": labels, "annotations": annotations}}
}

// ReasonPolicyIgnored is the reason of every event about a deletion that bypasses a policy, as KeepPatch makes it do.
const ReasonPolicyIgnored = "DeletionPolicyIgnored"

// IsKept reports whether the object is a Secret that is detached, or an MR that is set to orphan, when its owners
// are deleted.
func IsKept(obj *unstructured.Unstructured) bool {
	if xr.KeptFor(obj) == "" {
		return false
	}
	_, canOrphan := OrphanSpec(obj)
	return IsSecret(obj) || canOrphan && !Orphans(obj)
}

// KeepPatch precedes the deletion of an object for which IsKept is true. An MR is set to orphan, and can then be
// deleted. A detached one would keep its ProviderConfig in use, and would compete with a successor.
func KeepPatch(obj *unstructured.Unstructured) map[string]any {
	if spec, _ := OrphanSpec(obj); !IsSecret(obj) {
		return map[string]any{"spec": spec}
	}
	return DetachPatch(obj)
}
