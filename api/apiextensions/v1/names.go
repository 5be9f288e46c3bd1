// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

// Kinds of this group.
const (
	KindCompositeResourceDefinition = "CompositeResourceDefinition"
	KindComposition                 = "Composition"
	KindCompositionRevision         = "CompositionRevision"
)

// Labels.
const (
	// LabelComposite contains the name of the root XR. It is set on the XR and on all of its composed
	// resources, including nested XRs.
	LabelComposite = "crossplane.io/composite"
	// LabelClaimName and LabelClaimNamespace are set on an XR that is bound to a claim,
	// and on its composed resources.
	LabelClaimName      = "crossplane.io/claim-name"
	LabelClaimNamespace = "crossplane.io/claim-namespace"
	// LabelCompositionName names the Composition of a CompositionRevision.
	LabelCompositionName = "crossplane.io/composition-name"
	// LabelCompositionHash is a CompositionRevision's content hash, truncated to fit a label value.
	LabelCompositionHash = "crossplane.io/composition-hash"
)

// Annotations.
const (
	// AnnotationPaused pauses reconciliation of an object when set to "true".
	AnnotationPaused = "crossplane.io/paused"
	// AnnotationReconcileRequestedAt triggers a reconcile whenever its opaque value changes.
	AnnotationReconcileRequestedAt = "crossplane.io/reconcile-requested-at"
	// AnnotationPollInterval is a Go duration after which an XR is reconciled again.
	AnnotationPollInterval = "crossplane.io/poll-interval"
	// AnnotationCompositionResourceName is the name of a composed resource in the desired state.
	AnnotationCompositionResourceName = "crossplane.io/composition-resource-name"
	// AnnotationDetached is set on a composed resource that a prune or a rollback has detached from its XR.
	// The value is the XR's UID. Only that XR can adopt the object again without an approval.
	AnnotationDetached = "crosswatch.io/detached"
	// AnnotationSharedResourceNames is set by the operator on a composed resource that has several
	// names in the desired state. It is a JSON array of all but the composition resource name.
	AnnotationSharedResourceNames = "crosswatch.io/shared-resource-names"
	// AnnotationGeneratedNames is set on an XR by the operator. It is a JSON object that maps names in
	// the desired state to generated object names, which a restored XR cannot derive from its new UID.
	AnnotationGeneratedNames = "crosswatch.io/generated-names"
	// AnnotationRestoreAfter is set on an XR by the operator. It is a comma-separated list of the kinds
	// (Kind.group) of nested XRs that record generated names. A restored XR waits for those XRs.
	AnnotationRestoreAfter = "crosswatch.io/restore-after"
	// AnnotationReselected is set on an XR by the operator when it replaces the XR's Composition or pinned
	// revision without a user having named the new one. The value is the new revision's name. The XR
	// deletes no composed resource while it has the annotation.
	AnnotationReselected = "crosswatch.io/reselected"
	// AnnotationMoved is set on a Composition by its author. It is a JSON object that maps former resource
	// names to new ones, so that their objects are kept.
	AnnotationMoved = "crosswatch.io/moved"
	// AnnotationFormerResourceNames is set by the operator on a composed resource that has moved. It is a JSON
	// list of the resource names to which a revert can move the object back, most recent first.
	// A name has the prefix "=" if the object left it without an entry in AnnotationMoved.
	// An entry that starts with "@" is a metadata.name that the operator ignores.
	AnnotationFormerResourceNames = "crosswatch.io/former-resource-names"
	// AnnotationExternalName identifies the external resource of a managed resource.
	AnnotationExternalName = "crossplane.io/external-name"
	// AnnotationPrune is a comma-separated list that users set, and pipelines cannot. On an XR, one of its
	// ancestors or a claim, the ID of a hold confirms its deletions. On a held resource, "orphan:" and that
	// ID make the confirmation keep the resource's data.
	AnnotationPrune = "crosswatch.io/prune"
	// AnnotationHeld is set by the operator on a resource whose deletion awaits a confirmation, so that the
	// hold survives a backup. The value is "true".
	AnnotationHeld = "crosswatch.io/held"
	// AnnotationPausedByHold is set by the operator, together with AnnotationPaused, on a held resource,
	// and by the plugin on the objects of an XR that it orphans. The operator removes both when the resource is
	// desired again or deleted. The value is "true", or a JSON object with the policies that a prune has replaced.
	AnnotationPausedByHold = "crosswatch.io/paused-by-hold"
	// AnnotationApproveRestore is set on an XRD by an administrator. It is a comma-separated list of
	// the namespaces whose XRs may adopt resources without a controller and reuse recorded names, or
	// "*" for all XRs. A cluster-scoped XR belongs to the namespace of its claim.
	AnnotationApproveRestore = "crosswatch.io/approve-restore"
	// AnnotationCopiedFrom is set on a claim's connection Secret by the operator. It is the UID of the
	// XR's Secret that was last copied.
	AnnotationCopiedFrom = "crosswatch.io/copied-from"
	// AnnotationRetainedKeys is set on a claim's connection Secret by the operator. It is a
	// comma-separated list of the keys that only an earlier Secret of the XR had.
	AnnotationRetainedKeys = "crosswatch.io/retained-keys"
)
