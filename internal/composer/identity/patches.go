// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"cmp"
	"encoding/json"
	"errors"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// The operator and the plugin write the same JSON merge patches, so that the operator can finish or undo
// the plugin's work. Each function returns a new patch, and modifies no argument.

// PausePatch starts or ends a pause that also ends when the object is deleted, or its XR applies it again.
func PausePatch(paused bool) map[string]any {
	var value any
	if paused {
		value = "true"
	}
	return map[string]any{"metadata": map[string]any{"annotations": map[string]any{v1.AnnotationPaused: value, v1.AnnotationPausedByHold: value}}}
}

// OrphanPatch is a PausePatch that also makes a managed resource orphan its external resource. The
// pause keeps the provider from restoring the owner reference of the connection Secret.
func OrphanPatch(obj *unstructured.Unstructured) (map[string]any, error) {
	patch := PausePatch(true)
	if protection.Orphans(obj) {
		return patch, nil
	}
	spec, _ := protection.OrphanSpec(obj)
	return patch, replacePolicies(patch, &model.Observation{Object: obj}, spec)
}

// replacePolicies adds spec fields to a PausePatch, and records their former values so that a revert can restore them.
func replacePolicies(patch map[string]any, o *model.Observation, spec map[string]any) error {
	former := map[string]any{}
	for field := range spec {
		former[field], _, _ = unstructured.NestedFieldNoCopy(o.Object.Object, "spec", field)
	}
	encoded, err := json.Marshal(former)
	patch["spec"] = spec
	return errors.Join(err, unstructured.SetNestedField(patch, string(encoded), "metadata", "annotations", v1.AnnotationPausedByHold))
}

// DetachPatch removes all owners, because the garbage collector would delete the object after the last of
// them. It keeps the resource name and marks the object as detached: its XR then observes it again after
// a revert, and any other XR needs an approval to adopt it. No Usage replays an earlier attempt to delete it.
//
// A Secret keeps xr.LabelKeptFor, by which admission selects it. The garbage collector may have sent its request
// already, and before Kubernetes 1.34 that request also deletes an object that has changed since.
func DetachPatch(o *model.Observation) map[string]any {
	annotations := map[string]any{v1.AnnotationPrune: nil, v1.AnnotationHeld: nil, protectionv1beta1.AnnotationDeletionAttempt: nil}
	if owner := metav1.GetControllerOfNoCopy(o.Object); owner != nil && o.Name != "" {
		annotations[v1.AnnotationDetached] = owner.UID
	}
	labels := map[string]any{xr.LabelTeardownGuard: nil}
	if !protection.IsSecret(o.Object) {
		labels[xr.LabelKeptFor] = nil
	}
	return map[string]any{"metadata": map[string]any{"ownerReferences": nil, "labels": labels, "annotations": annotations}}
}

// DetachSecretPatch keeps a Secret that an orphaned managed resource owns. It removes all owners, as
// DetachPatch does. Its mark lets a repeated command tell the Secret from one that never had an owner.
func DetachSecretPatch(mr metav1.Object) map[string]any {
	secret := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Secret"}}
	patch := DetachPatch(&model.Observation{Object: secret})
	_ = unstructured.SetNestedField(patch, string(mr.GetUID()), "metadata", "annotations", v1.AnnotationDetached) // The path has only maps.
	// These labels keep the password from the claims of other namespaces; see guard.Existing.CheckKeptSecret.
	tenant := mr.GetLabels()[v1.LabelClaimNamespace]
	if tenant != "" || mr.GetNamespace() == "" {
		_ = unstructured.SetNestedField(patch, string(mr.GetUID()), "metadata", "labels", xr.LabelKeptFor)
	}
	if tenant != "" {
		_ = unstructured.SetNestedField(patch, tenant, "metadata", "labels", v1.LabelClaimNamespace)
	}
	return patch
}

// KeepPatch detaches a Secret with xr.LabelKeptFor that is about to be deleted. The Secret keeps the label,
// also because a provider's reconcile in progress can restore the owner reference.
//
// A managed resource with the label is set to orphan instead, and can then be deleted. A detached one would keep
// its ProviderConfig in use, and would compete with a successor. The patch is nil for an object that may be deleted.
func KeepPatch(obj *unstructured.Unstructured) map[string]any {
	if !model.IsKept(obj) {
		return nil
	}
	if spec, isManaged := protection.OrphanSpec(obj); isManaged {
		return map[string]any{"spec": spec}
	}
	if name := obj.GetAnnotations()[v1.AnnotationCompositionResourceName]; name != "" {
		return DetachPatch(&model.Observation{Name: name, Object: obj})
	}
	patch := DetachSecretPatch(&metav1.ObjectMeta{UID: formerOwner(obj)})
	unstructured.RemoveNestedField(patch, "metadata", "labels")
	return patch
}

// formerOwner returns the mark of a detached Secret. A takeover ends the entry of the marked keeper, so the mark
// must not name one that only reads the Secret. The garbage collector can repeat its request after the detachment.
func formerOwner(secret *unstructured.Unstructured) types.UID {
	owners, keepers := secret.GetOwnerReferences(), xr.KeepersOf(secret)
	if len(owners) == 0 {
		return cmp.Or(types.UID(secret.GetAnnotations()[v1.AnnotationDetached]), xr.KeptFor(secret))
	}
	if i := slices.IndexFunc(owners, func(o metav1.OwnerReference) bool { return keepers.Has(o.UID) }); i >= 0 {
		return owners[i].UID
	}
	return owners[0].UID
}
