// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1beta1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

const (
	// LockName is the name of the only Lock.
	LockName = "lock"
	// FinalizerLock keeps the Lock while it has entries.
	FinalizerLock = "lock.pkg.crossplane.io"
)

// LockPackage is the Lock entry of one revision.
type LockPackage struct {
	// Name of the revision.
	Name string `json:"name"`

	// APIVersion of the package.
	// +optional
	APIVersion string `json:"apiVersion,omitempty"`

	// Kind of the package.
	// +optional
	Kind string `json:"kind,omitempty"`

	// Type is the package's kind in entries that have no APIVersion and Kind.
	// +kubebuilder:validation:Enum=Configuration;Provider;Function
	// +optional
	Type string `json:"type,omitempty"`

	// Source is the image's repository, before any rewriting.
	Source string `json:"source"`

	// Version is the image's tag or digest.
	Version string `json:"version"`

	// Dependencies are the package's direct dependencies. The list may be empty, but not null.
	Dependencies []Dependency `json:"dependencies"`
}

// Dependency is a package that another package requires.
type Dependency struct {
	// Package is an image repository without a tag or digest.
	Package string `json:"package"`

	// APIVersion of the package.
	// +optional
	APIVersion string `json:"apiVersion,omitempty"`

	// Kind of the package.
	// +optional
	Kind string `json:"kind,omitempty"`

	// Type is the package's kind in entries that have no APIVersion and Kind.
	// +kubebuilder:validation:Enum=Configuration;Provider;Function
	// +optional
	Type string `json:"type,omitempty"`

	// Constraints is a semantic version range or a digest.
	Constraints string `json:"constraints"`
}

// Lock records the installed packages and their dependencies.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type Lock struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Packages has an entry for each revision that takes part in dependency resolution.
	// +optional
	Packages []LockPackage `json:"packages,omitempty"`
	// +optional
	Status commonv1.ConditionedStatus `json:"status,omitempty"`
}

// LockList is a list of Locks.
// +kubebuilder:object:root=true
type LockList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Lock `json:"items"`
}
