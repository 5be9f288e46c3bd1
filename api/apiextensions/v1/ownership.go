// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import "strings"

// The finalizers are Crossplane's, so that either engine can remove those that the other added.
const (
	// FinalizerComposite blocks an XR's deletion until its controller has cleaned up.
	FinalizerComposite = "composite.apiextensions.crossplane.io"
	// FinalizerClaim blocks a claim's deletion until its XR has been deleted.
	FinalizerClaim = "finalizer.apiextensions.crossplane.io"
	// FinalizerDefinition blocks an XRD's deletion until its XRs and CRD are deleted.
	FinalizerDefinition = "defined.apiextensions.crossplane.io"
	// FinalizerOffered blocks an XRD's deletion until its claims and their CRD are deleted.
	FinalizerOffered = "offered.apiextensions.crossplane.io"
)

// The field managers are Crossplane's, so that either engine can take over from the other.
// An apply removes the fields that its manager applied before, so a field that Crossplane does not
// apply survives a rollback only if it is written as an update.
const (
	// CompositeFieldManager applies an XR's resourceRefs and status.
	CompositeFieldManager = "apiextensions.crossplane.io/composite"
	// ComposedFieldManagerPrefix, followed by a hash of the XR, applies its composed resources.
	ComposedFieldManagerPrefix = "apiextensions.crossplane.io/composed/"
	// ClaimFieldManager applies a claim to its XR.
	ClaimFieldManager = "apiextensions.crossplane.io/claim"
	// ClientSideManager is the field manager of writes that do not use server-side apply.
	ClientSideManager = "crossplane"
)

// ExternalNameFieldManager owns an external name that the pipeline has stopped setting, so that no
// later apply removes it, not even Crossplane's after a rollback.
const ExternalNameFieldManager = "crosswatch.io/external-name"

// IsOwner reports whether name is the field manager of an XR or of its composed resources.
func IsOwner(name string) bool { return name == CompositeFieldManager || isComposedManager(name) }

// IsPredecessor reports whether other and owner are the composed resource field managers of two
// different XRs. An object has both after an XR adopts it from another XR.
func IsPredecessor(other, owner string) bool {
	return other != owner && isComposedManager(other) && isComposedManager(owner)
}

func isComposedManager(name string) bool { return strings.HasPrefix(name, ComposedFieldManagerPrefix) }
