// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1beta1

import (
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TemplateMetadata is the metadata of an object created from a template.
type TemplateMetadata struct {
	// Name of the object.
	// +optional
	Name *string `json:"name,omitempty"`

	// Labels of the object.
	// +optional
	Labels map[string]string `json:"labels,omitempty"`

	// Annotations of the object.
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`
}

// DeploymentTemplate customizes a package's Deployment.
type DeploymentTemplate struct {
	// Metadata of the Deployment.
	// +optional
	Metadata *TemplateMetadata `json:"metadata,omitempty"`

	// Spec of the Deployment. The package runs in the container named package-runtime, whose image
	// is optional.
	// +optional
	Spec *appsv1.DeploymentSpec `json:"spec,omitempty"`
}

// ServiceTemplate customizes a package's Services.
type ServiceTemplate struct {
	// Metadata of the Services.
	// +optional
	Metadata *TemplateMetadata `json:"metadata,omitempty"`
}

// ServiceAccountTemplate customizes a package's ServiceAccount.
type ServiceAccountTemplate struct {
	// Metadata of the ServiceAccount. A named ServiceAccount may already exist, and packages can
	// share it.
	// +optional
	Metadata *TemplateMetadata `json:"metadata,omitempty"`
}

// DeploymentRuntimeConfigSpec specifies how packages are deployed.
type DeploymentRuntimeConfigSpec struct {
	// DeploymentTemplate customizes the package's Deployment.
	// +optional
	DeploymentTemplate *DeploymentTemplate `json:"deploymentTemplate,omitempty"`

	// ServiceTemplate customizes the package's Services.
	// +optional
	ServiceTemplate *ServiceTemplate `json:"serviceTemplate,omitempty"`

	// ServiceAccountTemplate customizes the package's ServiceAccount.
	// +optional
	ServiceAccountTemplate *ServiceAccountTemplate `json:"serviceAccountTemplate,omitempty"`
}

// DeploymentRuntimeConfig customizes the workloads of the packages that reference it. Packages
// without a reference use the one named "default", if it exists.
// +kubebuilder:object:root=true
// +kubebuilder:resource:scope=Cluster,categories=crossplane
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type DeploymentRuntimeConfig struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +optional
	Spec DeploymentRuntimeConfigSpec `json:"spec,omitempty"`
}

// DeploymentRuntimeConfigList is a list of DeploymentRuntimeConfigs.
// +kubebuilder:object:root=true
type DeploymentRuntimeConfigList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []DeploymentRuntimeConfig `json:"items"`
}
