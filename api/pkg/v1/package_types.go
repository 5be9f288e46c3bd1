// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// Package is a Provider, Configuration or Function. The accessors return pointers into the object.
// +kubebuilder:object:generate=false
type Package interface {
	metav1.Object
	runtime.Object

	PackageKind() *PackageKind
	CommonSpec() *PackageSpec
	CommonStatus() *PackageStatus
	// RuntimeSpec returns nil for a Configuration.
	RuntimeSpec() *PackageRuntimeSpec
}

// Revision is one version of a Package. The accessors return pointers into the object.
// +kubebuilder:object:generate=false
type Revision interface {
	metav1.Object
	runtime.Object

	PackageKind() *PackageKind
	CommonSpec() *RevisionSpec
	CommonStatus() *RevisionStatus
	// RuntimeSpec returns nil for a ConfigurationRevision.
	RuntimeSpec() *RevisionRuntimeSpec
	// RuntimeStatus returns nil for a ConfigurationRevision.
	RuntimeStatus() *RevisionRuntimeStatus
}

// PackageSpec is the desired state that all package kinds share.
type PackageSpec struct {
	// Package is the fully qualified reference of the package's OCI image. Only a Function can omit it.
	// +kubebuilder:validation:XValidation:rule="self.matches('^[^\\\\.\\\\/]+(\\\\.[^\\\\.\\\\/]+)+(\\\\/[^\\\\/:@]+)+(:[^:@]+(@sha256.+)?|@sha256.+)$')",message="package must be an image with registry and tag or digest, such as registry.example.org/team/package:v1.0.0"
	// +optional
	Package string `json:"package,omitempty"`

	// RevisionActivationPolicy specifies whether new revisions are activated automatically or
	// manually.
	// +kubebuilder:default=Automatic
	// +optional
	RevisionActivationPolicy *RevisionActivationPolicy `json:"revisionActivationPolicy,omitempty"`

	// RevisionHistoryLimit is the number of inactive revisions to retain. 0 retains all.
	// +kubebuilder:default=1
	// +optional
	RevisionHistoryLimit *int64 `json:"revisionHistoryLimit,omitempty"`

	// PackagePullSecrets for the image.
	// +optional
	PackagePullSecrets []corev1.LocalObjectReference `json:"packagePullSecrets,omitempty"`

	// PackagePullPolicy for the image.
	// +kubebuilder:default=IfNotPresent
	// +optional
	PackagePullPolicy *corev1.PullPolicy `json:"packagePullPolicy,omitempty"`

	// IgnoreCrossplaneConstraints ignores the package's Crossplane version constraint.
	// +kubebuilder:default=false
	// +optional
	IgnoreCrossplaneConstraints *bool `json:"ignoreCrossplaneConstraints,omitempty"`

	// SkipDependencyResolution installs the package without its dependencies.
	// +kubebuilder:default=false
	// +optional
	SkipDependencyResolution *bool `json:"skipDependencyResolution,omitempty"`

	// CommonLabels are added to every object that the package installs.
	// +optional
	CommonLabels map[string]string `json:"commonLabels,omitempty"`

	// CommonAnnotations are added to every object that the package installs.
	// +optional
	CommonAnnotations map[string]string `json:"commonAnnotations,omitempty"`
}

// PackageRuntimeSpec configures the pods of a Provider or Function.
type PackageRuntimeSpec struct {
	// RuntimeConfigRef references the package's DeploymentRuntimeConfig.
	// +kubebuilder:default={"name":"default"}
	// +optional
	RuntimeConfigRef *RuntimeConfigReference `json:"runtimeConfigRef,omitempty"`
}

// PackageStatus is the observed state of a package.
type PackageStatus struct {
	commonv1.ObservedStatus `json:",inline"`

	// CurrentRevision is the name of the newest revision.
	// +optional
	CurrentRevision string `json:"currentRevision,omitempty"`

	// CurrentIdentifier is the spec.package from which CurrentRevision was created.
	// +optional
	CurrentIdentifier string `json:"currentIdentifier,omitempty"`

	// ResolvedPackage is the image that is used for spec.package.
	// +optional
	ResolvedPackage string `json:"resolvedPackage,omitempty"`

	// AppliedImageConfigRefs name configurations that changed how the package was fetched.
	// +optional
	AppliedImageConfigRefs []ImageConfigReference `json:"appliedImageConfigRefs,omitempty"`
}

// RevisionSpec is the desired state that all revision kinds share.
type RevisionSpec struct {
	// DesiredState is Active or Inactive.
	DesiredState RevisionDesiredState `json:"desiredState"`

	// Image is the package's OCI image.
	Image string `json:"image"`

	// Revision number; the highest is the newest.
	Revision int64 `json:"revision"`

	// PackagePullSecrets for the image.
	// +optional
	PackagePullSecrets []corev1.LocalObjectReference `json:"packagePullSecrets,omitempty"`

	// PackagePullPolicy for the image.
	// +kubebuilder:default=IfNotPresent
	// +optional
	PackagePullPolicy *corev1.PullPolicy `json:"packagePullPolicy,omitempty"`

	// IgnoreCrossplaneConstraints ignores the package's Crossplane version constraint.
	// +kubebuilder:default=false
	// +optional
	IgnoreCrossplaneConstraints *bool `json:"ignoreCrossplaneConstraints,omitempty"`

	// SkipDependencyResolution installs the package without its dependencies.
	// +kubebuilder:default=false
	// +optional
	SkipDependencyResolution *bool `json:"skipDependencyResolution,omitempty"`

	// CommonLabels are added to every object that the package installs.
	// +optional
	CommonLabels map[string]string `json:"commonLabels,omitempty"`

	// CommonAnnotations are added to every object that the package installs.
	// +optional
	CommonAnnotations map[string]string `json:"commonAnnotations,omitempty"`
}

// RevisionRuntimeSpec configures the pods of a ProviderRevision or FunctionRevision.
type RevisionRuntimeSpec struct {
	// RuntimeConfigRef references the package's DeploymentRuntimeConfig.
	// +kubebuilder:default={"name":"default"}
	// +optional
	RuntimeConfigRef *RuntimeConfigReference `json:"runtimeConfigRef,omitempty"`

	// TLSServerSecretName names the Secret that contains the package's serving certificate.
	// +optional
	TLSServerSecretName *string `json:"tlsServerSecretName,omitempty"`

	// TLSClientSecretName names the Secret that contains the package's client certificate.
	// +optional
	TLSClientSecretName *string `json:"tlsClientSecretName,omitempty"`
}

// RevisionStatus is the observed state that all revision kinds share.
type RevisionStatus struct {
	commonv1.ConditionedStatus `json:",inline"`

	// Capabilities that the package declares. Empty if unknown.
	// +optional
	Capabilities []string `json:"capabilities,omitempty"`

	// ResolvedImage is the image that is used for spec.image.
	// +optional
	ResolvedImage string `json:"resolvedImage,omitempty"`

	// ObjectRefs name the objects that the revision installed.
	// +optional
	ObjectRefs []ObjectReference `json:"objectRefs,omitempty"`

	// FoundDependencies is how many dependencies the package declares.
	// +optional
	FoundDependencies int64 `json:"foundDependencies,omitempty"`

	// InstalledDependencies is the number of installed dependencies.
	// +optional
	InstalledDependencies int64 `json:"installedDependencies,omitempty"`

	// InvalidDependencies is the number of dependencies installed at an incompatible version.
	// +optional
	InvalidDependencies int64 `json:"invalidDependencies,omitempty"`

	// AppliedImageConfigRefs name configurations that changed how the package was fetched.
	// +optional
	AppliedImageConfigRefs []ImageConfigReference `json:"appliedImageConfigRefs,omitempty"`
}

// RevisionRuntimeStatus is the observed state of a revision's runtime.
type RevisionRuntimeStatus struct {
	// TLSServerSecretName names the Secret that contains the package's serving certificate.
	// +optional
	TLSServerSecretName *string `json:"tlsServerSecretName,omitempty"`

	// TLSClientSecretName names the Secret that contains the package's client certificate.
	// +optional
	TLSClientSecretName *string `json:"tlsClientSecretName,omitempty"`
}

// RevisionActivationPolicy specifies whether new revisions are activated automatically or manually.
type RevisionActivationPolicy string

// Activation policies.
const (
	// ActivationAutomatic activates the latest revision.
	ActivationAutomatic RevisionActivationPolicy = "Automatic"
	// ActivationManual requires the user to activate revisions.
	ActivationManual RevisionActivationPolicy = "Manual"
)

// RevisionDesiredState specifies whether a revision is active.
type RevisionDesiredState string

// Desired states of a revision.
const (
	RevisionActive   RevisionDesiredState = "Active"
	RevisionInactive RevisionDesiredState = "Inactive"
)

// RuntimeConfigReference references a package's runtime configuration.
type RuntimeConfigReference struct {
	// APIVersion of the configuration.
	// +kubebuilder:default="pkg.crossplane.io/v1beta1"
	// +optional
	APIVersion *string `json:"apiVersion,omitempty"`

	// Kind of the configuration.
	// +kubebuilder:default="DeploymentRuntimeConfig"
	// +optional
	Kind *string `json:"kind,omitempty"`

	// Name of the configuration.
	Name string `json:"name"`
}

// ImageConfigReference names a configuration that changed how a package was fetched.
type ImageConfigReference struct {
	// Name of the configuration.
	Name string `json:"name"`

	// Reason it was applied for.
	Reason string `json:"reason"`
}

// ObjectReference names an object that a revision installed.
type ObjectReference struct {
	// APIVersion of the object.
	APIVersion string `json:"apiVersion"`

	// Kind of the object.
	Kind string `json:"kind"`

	// Name of the object.
	Name string `json:"name"`

	// UID of the object.
	// +optional
	UID *types.UID `json:"uid,omitempty"`
}
