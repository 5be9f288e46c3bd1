// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ConfigurationSpec is the desired state of a Configuration.
// +kubebuilder:validation:XValidation:rule="has(self.__package__)",message="set the image to install",fieldPath=".package",reason=FieldValueRequired
type ConfigurationSpec struct {
	PackageSpec `json:",inline"`
}

// Configuration installs XRDs, Compositions and the packages that they depend on.
// +kubebuilder:object:root=true
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=crossplane;pkg
// +kubebuilder:printcolumn:name="INSTALLED",type="string",JSONPath=".status.conditions[?(@.type=='Installed')].status"
// +kubebuilder:printcolumn:name="HEALTHY",type="string",JSONPath=".status.conditions[?(@.type=='Healthy')].status"
// +kubebuilder:printcolumn:name="PACKAGE",type="string",JSONPath=".spec.package"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type Configuration struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +optional
	Spec ConfigurationSpec `json:"spec,omitempty"`
	// +optional
	// +kubebuilder:default={observedGeneration:-1}
	Status PackageStatus `json:"status,omitempty"`
}

// ConfigurationList is a list of Configurations.
// +kubebuilder:object:root=true
type ConfigurationList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Configuration `json:"items"`
}

// ConfigurationRevisionSpec is the desired state of a ConfigurationRevision.
type ConfigurationRevisionSpec struct {
	RevisionSpec `json:",inline"`
}

// ConfigurationRevisionStatus is the observed state of a ConfigurationRevision.
type ConfigurationRevisionStatus struct {
	RevisionStatus `json:",inline"`
}

// ConfigurationRevision is one version of a Configuration.
// +kubebuilder:object:root=true
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=crossplane;pkgrev
// +kubebuilder:printcolumn:name="HEALTHY",type="string",JSONPath=".status.conditions[?(@.type=='RevisionHealthy')].status"
// +kubebuilder:printcolumn:name="IMAGE",type="string",JSONPath=".spec.image"
// +kubebuilder:printcolumn:name="STATE",type="string",JSONPath=".spec.desiredState"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:printcolumn:name="REVISION",type="string",priority=1,JSONPath=".spec.revision"
// +kubebuilder:printcolumn:name="DEP-FOUND",type="string",priority=1,JSONPath=".status.foundDependencies"
// +kubebuilder:printcolumn:name="DEP-INSTALLED",type="string",priority=1,JSONPath=".status.installedDependencies"
type ConfigurationRevision struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +optional
	Spec ConfigurationRevisionSpec `json:"spec,omitempty"`
	// +optional
	Status ConfigurationRevisionStatus `json:"status,omitempty"`
}

// ConfigurationRevisionList is a list of ConfigurationRevisions.
// +kubebuilder:object:root=true
type ConfigurationRevisionList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ConfigurationRevision `json:"items"`
}

// PackageKind implements Package.
func (*Configuration) PackageKind() *PackageKind { return Configurations }

// CommonSpec implements Package.
func (p *Configuration) CommonSpec() *PackageSpec { return &p.Spec.PackageSpec }

// CommonStatus implements Package.
func (p *Configuration) CommonStatus() *PackageStatus { return &p.Status }

// RuntimeSpec implements Package.
func (*Configuration) RuntimeSpec() *PackageRuntimeSpec { return nil }

// Packages implements PackageList.
func (l *ConfigurationList) Packages() []Package { return pointers[Package](l.Items) }

// PackageKind implements Revision.
func (*ConfigurationRevision) PackageKind() *PackageKind { return Configurations }

// CommonSpec implements Revision.
func (r *ConfigurationRevision) CommonSpec() *RevisionSpec { return &r.Spec.RevisionSpec }

// CommonStatus implements Revision.
func (r *ConfigurationRevision) CommonStatus() *RevisionStatus { return &r.Status.RevisionStatus }

// RuntimeSpec implements Revision.
func (*ConfigurationRevision) RuntimeSpec() *RevisionRuntimeSpec { return nil }

// RuntimeStatus implements Revision.
func (*ConfigurationRevision) RuntimeStatus() *RevisionRuntimeStatus { return nil }

// Revisions implements RevisionList.
func (l *ConfigurationRevisionList) Revisions() []Revision { return pointers[Revision](l.Items) }
