// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// FunctionSpec is the desired state of a Function.
type FunctionSpec struct {
	PackageSpec        `json:",inline"`
	PackageRuntimeSpec `json:",inline"`
}

// FunctionStatus is the observed state of a Function.
type FunctionStatus struct {
	PackageStatus `json:",inline"`

	// ExternalRevisionRefs lists the revisions that pipeline steps name by digest.
	// +optional
	ExternalRevisionRefs []corev1.LocalObjectReference `json:"externalRevisionRefs,omitempty"`
}

// Function installs a function that pipeline steps can call.
// +kubebuilder:object:root=true
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=crossplane;pkg
// +kubebuilder:printcolumn:name="INSTALLED",type="string",JSONPath=".status.conditions[?(@.type=='Installed')].status"
// +kubebuilder:printcolumn:name="HEALTHY",type="string",JSONPath=".status.conditions[?(@.type=='Healthy')].status"
// +kubebuilder:printcolumn:name="PACKAGE",type="string",JSONPath=".spec.package"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type Function struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +optional
	Spec FunctionSpec `json:"spec,omitempty"`
	// +optional
	// +kubebuilder:default={observedGeneration:-1}
	Status FunctionStatus `json:"status,omitempty"`
}

// FunctionList is a list of Functions.
// +kubebuilder:object:root=true
type FunctionList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Function `json:"items"`
}

// FunctionRevisionSpec is the desired state of a FunctionRevision.
type FunctionRevisionSpec struct {
	RevisionSpec        `json:",inline"`
	RevisionRuntimeSpec `json:",inline"`
}

// FunctionRevisionStatus is the observed state of a FunctionRevision.
type FunctionRevisionStatus struct {
	RevisionStatus        `json:",inline"`
	RevisionRuntimeStatus `json:",inline"`

	// Endpoint is the gRPC target at which the function is called.
	// +optional
	Endpoint string `json:"endpoint,omitempty"`

	// RevisionEndpoint reaches only this revision's pods.
	// +optional
	RevisionEndpoint string `json:"revisionEndpoint,omitempty"`
}

// Target returns the gRPC target that the operator calls, or "" if there is none. Crossplane calls
// Endpoint, and drops RevisionEndpoint when it writes the status.
func (s *FunctionRevisionStatus) Target() string {
	if s.Endpoint != "" && s.RevisionEndpoint != "" {
		return s.RevisionEndpoint
	}
	return s.Endpoint
}

// FunctionRevision is one version of a Function.
// +kubebuilder:object:root=true
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=crossplane;pkgrev
// +kubebuilder:printcolumn:name="HEALTHY",type="string",JSONPath=".status.conditions[?(@.type=='RevisionHealthy')].status"
// +kubebuilder:printcolumn:name="RUNTIME-HEALTHY",type="string",JSONPath=".status.conditions[?(@.type=='RuntimeHealthy')].status"
// +kubebuilder:printcolumn:name="RUNTIME-ACTIVE",type="string",JSONPath=".status.conditions[?(@.type=='RuntimeActive')].status"
// +kubebuilder:printcolumn:name="IMAGE",type="string",JSONPath=".spec.image"
// +kubebuilder:printcolumn:name="STATE",type="string",JSONPath=".spec.desiredState"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:printcolumn:name="REVISION",type="string",priority=1,JSONPath=".spec.revision"
// +kubebuilder:printcolumn:name="DEP-FOUND",type="string",priority=1,JSONPath=".status.foundDependencies"
// +kubebuilder:printcolumn:name="DEP-INSTALLED",type="string",priority=1,JSONPath=".status.installedDependencies"
type FunctionRevision struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +optional
	Spec FunctionRevisionSpec `json:"spec,omitempty"`
	// +optional
	Status FunctionRevisionStatus `json:"status,omitempty"`
}

// FunctionRevisionList is a list of FunctionRevisions.
// +kubebuilder:object:root=true
type FunctionRevisionList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []FunctionRevision `json:"items"`
}

// PackageKind implements Package.
func (*Function) PackageKind() *PackageKind { return Functions }

// CommonSpec implements Package.
func (p *Function) CommonSpec() *PackageSpec { return &p.Spec.PackageSpec }

// CommonStatus implements Package.
func (p *Function) CommonStatus() *PackageStatus { return &p.Status.PackageStatus }

// RuntimeSpec implements Package.
func (p *Function) RuntimeSpec() *PackageRuntimeSpec { return &p.Spec.PackageRuntimeSpec }

// Packages implements PackageList.
func (l *FunctionList) Packages() []Package { return pointers[Package](l.Items) }

// PackageKind implements Revision.
func (*FunctionRevision) PackageKind() *PackageKind { return Functions }

// CommonSpec implements Revision.
func (r *FunctionRevision) CommonSpec() *RevisionSpec { return &r.Spec.RevisionSpec }

// CommonStatus implements Revision.
func (r *FunctionRevision) CommonStatus() *RevisionStatus { return &r.Status.RevisionStatus }

// RuntimeSpec implements Revision.
func (r *FunctionRevision) RuntimeSpec() *RevisionRuntimeSpec { return &r.Spec.RevisionRuntimeSpec }

// RuntimeStatus implements Revision.
func (r *FunctionRevision) RuntimeStatus() *RevisionRuntimeStatus {
	return &r.Status.RevisionRuntimeStatus
}

// Revisions implements RevisionList.
func (l *FunctionRevisionList) Revisions() []Revision { return pointers[Revision](l.Items) }
