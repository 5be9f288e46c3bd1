// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ProviderSpec is the desired state of a Provider.
// +kubebuilder:validation:XValidation:rule="has(self.__package__)",message="set the image to install",fieldPath=".package",reason=FieldValueRequired
type ProviderSpec struct {
	PackageSpec        `json:",inline"`
	PackageRuntimeSpec `json:",inline"`
}

// Provider installs managed resource kinds and the controller that reconciles them.
// +kubebuilder:object:root=true
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=crossplane;pkg
// +kubebuilder:printcolumn:name="INSTALLED",type="string",JSONPath=".status.conditions[?(@.type=='Installed')].status"
// +kubebuilder:printcolumn:name="HEALTHY",type="string",JSONPath=".status.conditions[?(@.type=='Healthy')].status"
// +kubebuilder:printcolumn:name="PACKAGE",type="string",JSONPath=".spec.package"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type Provider struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +optional
	Spec ProviderSpec `json:"spec,omitempty"`
	// +optional
	// +kubebuilder:default={observedGeneration:-1}
	Status PackageStatus `json:"status,omitempty"`
}

// ProviderList is a list of Providers.
// +kubebuilder:object:root=true
type ProviderList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Provider `json:"items"`
}

// ProviderRevisionSpec is the desired state of a ProviderRevision.
type ProviderRevisionSpec struct {
	RevisionSpec        `json:",inline"`
	RevisionRuntimeSpec `json:",inline"`
}

// ProviderRevisionStatus is the observed state of a ProviderRevision.
type ProviderRevisionStatus struct {
	RevisionStatus        `json:",inline"`
	RevisionRuntimeStatus `json:",inline"`
}

// ProviderRevision is one version of a Provider.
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
type ProviderRevision struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +optional
	Spec ProviderRevisionSpec `json:"spec,omitempty"`
	// +optional
	Status ProviderRevisionStatus `json:"status,omitempty"`
}

// ProviderRevisionList is a list of ProviderRevisions.
// +kubebuilder:object:root=true
type ProviderRevisionList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ProviderRevision `json:"items"`
}

// PackageKind implements Package.
func (*Provider) PackageKind() *PackageKind { return Providers }

// CommonSpec implements Package.
func (p *Provider) CommonSpec() *PackageSpec { return &p.Spec.PackageSpec }

// CommonStatus implements Package.
func (p *Provider) CommonStatus() *PackageStatus { return &p.Status }

// RuntimeSpec implements Package.
func (p *Provider) RuntimeSpec() *PackageRuntimeSpec { return &p.Spec.PackageRuntimeSpec }

// Packages implements PackageList.
func (l *ProviderList) Packages() []Package { return pointers[Package](l.Items) }

// PackageKind implements Revision.
func (*ProviderRevision) PackageKind() *PackageKind { return Providers }

// CommonSpec implements Revision.
func (r *ProviderRevision) CommonSpec() *RevisionSpec { return &r.Spec.RevisionSpec }

// CommonStatus implements Revision.
func (r *ProviderRevision) CommonStatus() *RevisionStatus { return &r.Status.RevisionStatus }

// RuntimeSpec implements Revision.
func (r *ProviderRevision) RuntimeSpec() *RevisionRuntimeSpec { return &r.Spec.RevisionRuntimeSpec }

// RuntimeStatus implements Revision.
func (r *ProviderRevision) RuntimeStatus() *RevisionRuntimeStatus {
	return &r.Status.RevisionRuntimeStatus
}

// Revisions implements RevisionList.
func (l *ProviderRevisionList) Revisions() []Revision { return pointers[Revision](l.Items) }
