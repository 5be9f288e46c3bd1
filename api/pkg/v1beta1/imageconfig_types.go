// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1beta1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

// ImageConfigSpec configures matching images. For each setting, the longest matching prefix wins.
type ImageConfigSpec struct {
	// MatchImages selects the images. One match is enough.
	// +kubebuilder:validation:XValidation:rule="size(self) > 0",message="matchImages must have at least one entry"
	MatchImages []ImageMatch `json:"matchImages"`

	// Registry configures access to the registry.
	// +optional
	Registry *RegistryConfig `json:"registry,omitempty"`

	// Verification requires images to be signed.
	// +optional
	Verification *ImageVerification `json:"verification,omitempty"`

	// RewriteImage redirects images. The other settings are matched against the result.
	// +optional
	RewriteImage *ImageRewrite `json:"rewriteImage,omitempty"`

	// Runtime configures the package's pods.
	// +optional
	Runtime *ImageRuntime `json:"runtime,omitempty"`
}

// ImageMatch selects images.
type ImageMatch struct {
	// Type of the match.
	// +kubebuilder:validation:Enum=Prefix
	// +kubebuilder:default=Prefix
	// +optional
	Type string `json:"type,omitempty"`

	// Prefix is a string prefix of the whole image reference.
	Prefix string `json:"prefix"`
}

// RegistryConfig configures access to a registry.
type RegistryConfig struct {
	// Authentication provides credentials.
	// +optional
	Authentication *RegistryAuthentication `json:"authentication,omitempty"`
}

// RegistryAuthentication provides registry credentials.
type RegistryAuthentication struct {
	// PullSecretRef names a pull secret in the operator's namespace.
	PullSecretRef corev1.LocalObjectReference `json:"pullSecretRef"`
}

// ImageRewrite redirects images, for example to a mirror.
type ImageRewrite struct {
	// Prefix replaces the matched prefix.
	Prefix string `json:"prefix"`
}

// ImageRuntime configures the pods of matching packages.
type ImageRuntime struct {
	// ConfigRef overrides the package's runtimeConfigRef.
	// +optional
	ConfigRef *pkgv1.RuntimeConfigReference `json:"configRef,omitempty"`
}

// ImageVerification configures signature verification.
type ImageVerification struct {
	// Provider is the signature format.
	// +kubebuilder:validation:Enum=Cosign
	Provider string `json:"provider"`

	// Cosign configures the Cosign provider.
	// +optional
	Cosign *CosignVerification `json:"cosign,omitempty"`
}

// CosignVerification lists the trusted signers.
type CosignVerification struct {
	// Authorities are the trusted signers. One of them must have signed the image.
	Authorities []CosignAuthority `json:"authorities"`
}

// CosignAuthority is a trusted signer.
type CosignAuthority struct {
	// Name identifies the authority in messages.
	Name string `json:"name"`

	// Key trusts a public key.
	// +optional
	Key *KeyRef `json:"key,omitempty"`

	// Keyless trusts identities that Sigstore certifies.
	// +optional
	Keyless *KeylessRef `json:"keyless,omitempty"`

	// Attestations requires a signed attestation of any listed type instead of a signature.
	// +optional
	Attestations []Attestation `json:"attestations,omitempty"`
}

// KeyRef references a public key.
type KeyRef struct {
	// SecretRef selects the PEM-encoded key.
	SecretRef SecretKeySelector `json:"secretRef"`

	// HashAlgorithm is sha224, sha256, sha384 or sha512.
	// +kubebuilder:default=sha256
	HashAlgorithm string `json:"hashAlgorithm"`
}

// SecretKeySelector selects a key of a Secret in the operator's namespace.
type SecretKeySelector struct {
	// Name of the Secret.
	Name string `json:"name"`

	// Key in the Secret's data.
	Key string `json:"key"`
}

// KeylessRef configures verification of Sigstore certificates.
type KeylessRef struct {
	// Identities are the trusted identities. The certificate must match one.
	Identities []Identity `json:"identities"`

	// InsecureIgnoreSCT accepts certificates without a signed certificate timestamp.
	// +optional
	InsecureIgnoreSCT *bool `json:"insecureIgnoreSCT,omitempty"`
}

// Identity matches the OIDC identity in a signing certificate.
type Identity struct {
	// Issuer is the exact OIDC issuer.
	// +optional
	Issuer string `json:"issuer,omitempty"`

	// IssuerRegExp is a regular expression for the issuer.
	// +optional
	IssuerRegExp string `json:"issuerRegExp,omitempty"`

	// Subject is the exact subject.
	// +optional
	Subject string `json:"subject,omitempty"`

	// SubjectRegExp is a regular expression for the subject.
	// +optional
	SubjectRegExp string `json:"subjectRegExp,omitempty"`
}

// Attestation is an accepted type of attestation.
type Attestation struct {
	// Name identifies the attestation in messages.
	Name string `json:"name"`

	// PredicateType is a URI or one of Cosign's short names, such as spdx.
	PredicateType string `json:"predicateType"`
}

// ImageConfig configures how package images are pulled, verified and run.
// +kubebuilder:object:root=true
// +kubebuilder:resource:scope=Cluster,categories=crossplane
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type ImageConfig struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +optional
	Spec ImageConfigSpec `json:"spec,omitempty"`
}

// ImageConfigList is a list of ImageConfigs.
// +kubebuilder:object:root=true
type ImageConfigList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ImageConfig `json:"items"`
}
