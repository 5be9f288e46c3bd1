// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// A Group is an API group that serves the kinds in this package. Crossplane and Crosswatch use
// different groups when they share a cluster. The finalizers of XRDs derive from it.
type Group string

const (
	// DefaultGroup is Crossplane's API group.
	DefaultGroup Group = "apiextensions.crossplane.io"
	// BesideGroup is the API group that Crosswatch uses when installed beside Crossplane.
	BesideGroup Group = "apiextensions.crosswatch.io"
)

// groupPrefix starts every Group, so that installations recognize each other's field managers.
const groupPrefix = "apiextensions."

// FinalizerComposite blocks an XR's deletion until its controller has cleaned up. It is the same in
// all groups so that it can still be removed after the XR migrates to another installation.
const FinalizerComposite = "composite.apiextensions.crossplane.io"

// FinalizerClaim blocks a claim's deletion until its XR has been deleted. It is also the same in all
// groups.
const FinalizerClaim = "finalizer.apiextensions.crossplane.io"

// The field managers are Crossplane's in all groups, so that either can take over from the other.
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

// IsValid reports whether g has the form apiextensions.<domain>.
func (g Group) IsValid() bool {
	domain, ok := strings.CutPrefix(string(g), groupPrefix)
	return ok && strings.Contains(domain, ".")
}

// GroupVersion of the kinds in this package.
func (g Group) GroupVersion() schema.GroupVersion {
	return schema.GroupVersion{Group: string(g), Version: "v1"}
}

// WithKind returns the GVK of kind in this group.
func (g Group) WithKind(kind string) schema.GroupVersionKind { return g.GroupVersion().WithKind(kind) }

// AddToScheme registers the kinds of this package.
func (g Group) AddToScheme(s *runtime.Scheme) error {
	s.AddKnownTypes(g.GroupVersion(),
		&CompositeResourceDefinition{}, &CompositeResourceDefinitionList{},
		&Composition{}, &CompositionList{},
		&CompositionRevision{}, &CompositionRevisionList{},
	)
	metav1.AddToGroupVersion(s, g.GroupVersion())
	return nil
}

// FinalizerDefinition returns the finalizer that blocks an XRD's deletion until its XRs and CRD are
// deleted.
func (g Group) FinalizerDefinition() string { return "defined." + string(g) }

// FinalizerOffered returns the finalizer that blocks an XRD's deletion until its claims and their
// CRD are deleted.
func (g Group) FinalizerOffered() string { return "offered." + string(g) }

// IsOwner reports whether name is the field manager of an XR or of its composed resources.
func IsOwner(name string) bool { return name == CompositeFieldManager || isComposedManager(name) }

// IsPredecessor reports whether other and owner are the composed resource field managers of two
// different XRs. An object has both after an XR adopts it from another XR.
func IsPredecessor(other, owner string) bool {
	return other != owner && isComposedManager(other) && isComposedManager(owner)
}

func isComposedManager(name string) bool { return strings.HasPrefix(name, ComposedFieldManagerPrefix) }
