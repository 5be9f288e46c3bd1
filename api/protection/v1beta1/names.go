// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1beta1

// Metadata keys that Crossplane defines for Usages.
const (
	// Finalizer blocks the deletion of a Usage until its used object has been released.
	Finalizer = "usage.apiextensions.crossplane.io"
	// LabelInUse is "true" on used objects. It selects them for the admission webhook.
	LabelInUse = "crossplane.io/in-use"
	// AnnotationDetails summarizes a Usage for the DETAILS column.
	AnnotationDetails = "crossplane.io/usage-details"
	// AnnotationDeletionAttempt contains the propagation policy of a used object's denied deletion.
	AnnotationDeletionAttempt = "usage.crossplane.io/deletion-attempt-with-policy"
)

// Annotations in which the controller persists its progress on a Usage.
const (
	// AnnotationUsed identifies the object that was labeled for the Usage, as JSON, so that the
	// label can be removed after spec.of changes.
	AnnotationUsed = "crosswatch.io/used-object"
	// AnnotationUsing identifies the object in spec.by, as JSON, so that its owner reference can be
	// removed after spec.by changes.
	AnnotationUsing = "crosswatch.io/using-object"
	// AnnotationReleased contains the Usage's own UID once it is being deleted and no longer protects
	// its object. A copy of the Usage has a different UID, so it does not inherit that state.
	AnnotationReleased = "crosswatch.io/usage-released"
)
