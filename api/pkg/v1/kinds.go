// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// PackageKind describes a kind of package, so that one controller can serve all kinds.
// +kubebuilder:object:generate=false
type PackageKind struct {
	// Name is the package's kind, such as Provider.
	Name string
	// RevisionName is the revision's kind, such as ProviderRevision.
	RevisionName string

	NewPackage      func() Package
	NewPackageList  func() PackageList
	NewRevision     func() Revision
	NewRevisionList func() RevisionList
}

// The kinds of package. They can be compared by pointer and must not be modified.
var (
	Functions = &PackageKind{
		Name:            KindFunction,
		RevisionName:    KindFunctionRevision,
		NewPackage:      func() Package { return &Function{} },
		NewPackageList:  func() PackageList { return &FunctionList{} },
		NewRevision:     func() Revision { return &FunctionRevision{} },
		NewRevisionList: func() RevisionList { return &FunctionRevisionList{} },
	}
	Providers = &PackageKind{
		Name:            KindProvider,
		RevisionName:    KindProviderRevision,
		NewPackage:      func() Package { return &Provider{} },
		NewPackageList:  func() PackageList { return &ProviderList{} },
		NewRevision:     func() Revision { return &ProviderRevision{} },
		NewRevisionList: func() RevisionList { return &ProviderRevisionList{} },
	}
	Configurations = &PackageKind{
		Name:            KindConfiguration,
		RevisionName:    KindConfigurationRevision,
		NewPackage:      func() Package { return &Configuration{} },
		NewPackageList:  func() PackageList { return &ConfigurationList{} },
		NewRevision:     func() Revision { return &ConfigurationRevision{} },
		NewRevisionList: func() RevisionList { return &ConfigurationRevisionList{} },
	}
)

// PackageKinds returns all kinds of package.
func PackageKinds() []*PackageKind { return []*PackageKind{Providers, Configurations, Functions} }

// PackageKindNamed returns the kind with the name, such as Provider, or nil if there is none.
func PackageKindNamed(name string) *PackageKind {
	for _, kind := range PackageKinds() {
		if kind.Name == name {
			return kind
		}
	}
	return nil
}

// PackageList is a list of packages of one kind.
// +kubebuilder:object:generate=false
type PackageList interface {
	metav1.ListInterface
	runtime.Object

	// Packages returns pointers to the items.
	Packages() []Package
}

// RevisionList is a list of revisions of one kind.
// +kubebuilder:object:generate=false
type RevisionList interface {
	metav1.ListInterface
	runtime.Object

	// Revisions returns pointers to the items.
	Revisions() []Revision
}

// pointers returns a pointer to each item. *T must implement I.
func pointers[I, T any](items []T) []I {
	out := make([]I, len(items))
	for i := range items {
		out[i], _ = any(&items[i]).(I)
	}
	return out
}
