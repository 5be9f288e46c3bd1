// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

// AnnotationCascadeDeletion set to "true" on an XRD makes its deletion delete its claims and XRs.
// Otherwise the XRD waits until they are deleted.
const AnnotationCascadeDeletion = "crosswatch.io/cascade-deletion"

// CascadesDeletion reports whether deleting the XRD deletes its claims and XRs.
func (d *CompositeResourceDefinition) CascadesDeletion() bool {
	return d.Annotations[AnnotationCascadeDeletion] == "true"
}
