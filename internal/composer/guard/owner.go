// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package guard

import (
	"cmp"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/composer/identity"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Existing is an object that an XR would use as one of its own.
type Existing struct {
	*model.State

	Ref    dependency.Reference
	Object *unstructured.Unstructured
	// Applied is true if this process has applied the object for the XR. It matters only if the XR does not control it.
	Applied bool
}

// CheckProof returns an error if the object may be a composed resource of this XR or of another, so
// that it is safe neither to adopt it nor to replace it. Labels, annotations, references and managed
// fields prove nothing, because a tenant can copy them. otherwise is the remedy if it is another's.
func (e Existing) CheckProof(otherwise string) error {
	switch {
	case e.Controls(e.Object), e.Object.GetAnnotations()[v1.AnnotationCompositionResourceName] == "":
		return nil
	case e.IsForeign(e.Object):
		return e.checkPredecessor(metav1.GetControllerOfNoCopy(e.Object))
	case e.WasComposed(), e.IsKeptForTeam(), e.Restore.Granted:
		return nil
	case e.Object.GetDeletionTimestamp() != nil:
		return fmt.Errorf("waiting for the deletion of %s, which a former XR has composed: if it does not finish, check its finalizers", e.Ref)
	case protectionv1beta1.IsUsage(e.Ref.GVK.GroupKind()) && len(e.Object.GetOwnerReferences()) > 0:
		// The garbage collector removes a deleted XR from the owners of a Usage, and deletes that with its using object.
		return fmt.Errorf("waiting for the deletion of %s, which a former XR has composed: to adopt it instead, remove its owner references", e.Ref)
	}
	return e.Restore.Require(e.Ref.String()+", which has no controller,", otherwise)
}

// WasComposed reports whether the XR is known to have composed the object under its current UID.
func (e Existing) WasComposed() bool {
	return e.Controls(e.Object) || e.Applied || e.HasDetached(e.Object) || identity.DerivesNameOf(e.State, e.Object)
}

// checkPredecessor returns an error if the controller is this XR under an earlier UID.
func (e Existing) checkPredecessor(controller *metav1.OwnerReference) error {
	if controller == nil {
		return nil // The object is the XR of a claim.
	}
	kind := schema.FromAPIVersionAndKind(controller.APIVersion, controller.Kind).GroupKind()
	if kind != e.XR.GroupVersionKind().GroupKind() || controller.Name != e.XR.GetName() {
		return nil
	}
	return fmt.Errorf("%s is controlled by an earlier XR of this name: wait for the garbage collector to delete it, "+
		"or remove its owner reference to keep it", e.Ref)
}

// CheckOwner returns an error if the XR is not allowed to write the object. It reports whether a
// write would adopt an object only because it has the desired name.
func (e Existing) CheckOwner() (adopting bool, err error) {
	switch {
	case e.Controls(e.Object):
		return false, nil
	case e.IsForeign(e.Object):
		return false, e.foreignError()
	case e.XR.IsDeleting():
		return false, fmt.Errorf("%s already exists, and a deleting XR adopts nothing: delete that object, or use another name", e.Ref)
	case e.ObservedAt(e.Ref) != nil, e.Applied:
		return false, nil // It has passed CheckProof or CheckSecretProof.
	}
	return true, e.CheckProof("use another name")
}

// CheckOffer returns an error if the XR would adopt an object that no XR has composed, and that no one has given to it.
// The label must have the UID, because a tenant can give its XR any name.
func (e Existing) CheckOffer() error {
	adopting, _ := e.CheckOwner()
	if !adopting || xr.Of(e.Object).IsComposed() || e.Object.GetLabels()[v1.LabelComposite] == string(e.XR.GetUID()) {
		return nil
	}
	return fmt.Errorf("%s already exists: use another name, or let the XR overwrite it, and delete it later, with `kubectl label --overwrite %s %s=%s`",
		e.Ref, model.KubectlTarget(e.Ref), v1.LabelComposite, e.XR.GetUID())
}

// foreignError does not name a claim, which may belong to another tenant.
func (e Existing) foreignError() error {
	if controller := metav1.GetControllerOfNoCopy(e.Object); controller != nil {
		return fmt.Errorf("%s is controlled by %s %q", e.Ref, controller.Kind, controller.Name)
	}
	return fmt.Errorf("%s already exists and belongs to a claim: use another name, or ask an administrator to check its spec.claimRef", e.Ref)
}

// MustNotApply reports whether an apply could undo what keeps the object's data: the policy of a terminating
// managed resource, or the removal of its owner reference, with which a user keeps it out of a teardown.
func (e Existing) MustNotApply() bool {
	if e.Controls(e.Object) {
		return e.Object.GetDeletionTimestamp() != nil && protection.Orphans(e.Object)
	}
	return e.XR.IsDeleting() && e.ObservedAt(e.Ref) != nil
}

// MayPublishTo reports whether the XR may read and write a Secret as its connection Secret. The XR's author can
// name any Secret, so it must be the XR's own, or a connection Secret that lost its owner references
// in a restore.
func (e Existing) MayPublishTo() bool {
	if e.Controls(e.Object) {
		return true
	}
	return !e.IsForeign(e.Object) && e.Object.Object["type"] == xr.SecretTypeConnection
}

// IsKeptForTeam reports whether the object is a kept Secret of the XR's team. A tenant can forge that only in its own
// namespace, where it can read the Secret anyway. So can the owner of a namespaced XR, which needs no team's label.
func (e Existing) IsKeptForTeam() bool {
	team := cmp.Or(e.Object.GetLabels()[v1.LabelClaimNamespace], e.XR.GetNamespace())
	return protection.IsSecret(e.Object) && protection.IsKept(e.Object) && team != "" && team == xr.TeamOf(e.XR.Unstructured)
}

// NeedsApproval reports whether a kept Secret is another team's. A provider would give its password to the managed
// resource that names it. One without a team belongs to the platform, so a team's resource may read it, but not write it.
func (e Existing) NeedsApproval(writes bool) bool {
	if e.Object.GetLabels()[v1.LabelClaimNamespace] == "" && (!writes || xr.TeamOf(e.XR.Unstructured) == "") {
		return false
	}
	return !e.IsKeptForTeam()
}

// CheckSecretProof returns an error if a tenant may have named another XR's orphaned Secret. A claim
// cannot name its XR's Secret, but a Composition can derive that of a nested XR from a claim.
func (e Existing) CheckSecretProof() error {
	if e.Controls(e.Object) || metav1.GetControllerOfNoCopy(e.XR) == nil || e.Applied || e.IsKeptForTeam() {
		return nil
	}
	return e.Restore.Require(e.Ref.String()+", which has no controller,", "name another Secret in spec.writeConnectionSecretToRef")
}
