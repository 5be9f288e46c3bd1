// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/xpkg"
)

// +kubebuilder:rbac:groups=pkg.crossplane.io,resources=deploymentruntimeconfigs;imageconfigs,verbs=list;watch,roleName=crosswatch-package-manager

// defaultConfigName is the DeploymentRuntimeConfig of packages that reference none.
const defaultConfigName = "default"

var errNoConfig = errors.New("does not exist")

func configNotFound(name, source string) error {
	return fmt.Errorf("DeploymentRuntimeConfig %q of %s %w: create it, or reference another", name, source, errNoConfig)
}

// settings holds a revision's runtime configuration after ImageConfigs have been applied.
type settings struct {
	config      *v1beta1.DeploymentRuntimeConfig
	pullSecrets []corev1.LocalObjectReference
	// ownCertificate is true if the revision's Service takes the place of the package's.
	ownCertificate bool
}

// resolveSettings returns the revision's settings, and records in its status which ImageConfig
// selected them. The config is empty if there is an error, or if the default config is missing.
func resolveSettings(ctx context.Context, reader client.Reader, revision pkgv1.Revision) (settings, error) {
	s := settings{config: &v1beta1.DeploymentRuntimeConfig{}, pullSecrets: withSecrets(nil, revision.CommonSpec().PackagePullSecrets)}
	image, err := xpkg.ConfigFor(ctx, reader, revision.CommonSpec().Image)
	if err != nil {
		return s, err
	}
	recordImageConfig(revision.CommonStatus(), image.RuntimeConfigSource)
	if image.PullSecret != "" {
		s.pullSecrets = withSecrets(s.pullSecrets, []corev1.LocalObjectReference{{Name: image.PullSecret}})
	}

	name := defaultConfigName
	source := "spec.runtimeConfigRef"
	if ref := revision.RuntimeSpec().RuntimeConfigRef; ref != nil {
		name = ref.Name
	}
	if image.RuntimeConfig != "" {
		name = image.RuntimeConfig
		source = fmt.Sprintf("ImageConfig %q", image.RuntimeConfigSource)
	}
	err = reader.Get(ctx, client.ObjectKey{Name: name}, s.config)
	switch {
	case apierrors.IsNotFound(err) && name != defaultConfigName:
		return s, configNotFound(name, source)
	case client.IgnoreNotFound(err) != nil:
		return s, fmt.Errorf("cannot get DeploymentRuntimeConfig %q: %w", name, err)
	}
	if pkgv1.IsExternal(revision) {
		clearNames(s.config)
	}
	return s, nil
}

// clearNames removes the fixed names of the Deployment and the Service, which revisions that run side
// by side cannot share.
func clearNames(config *v1beta1.DeploymentRuntimeConfig) {
	if deploymentMetadata(config).Name != nil {
		config.Spec.DeploymentTemplate.Metadata.Name = nil
	}
	if serviceMetadata(config).Name != nil {
		config.Spec.ServiceTemplate.Metadata.Name = nil
	}
}

// recordImageConfig sets or removes the ConfigureRuntime entry. It does not reorder the list, which
// the revision controller also writes.
func recordImageConfig(status *pkgv1.RevisionStatus, name string) {
	want := pkgv1.ImageConfigReference{Name: name, Reason: pkgv1.ImageConfigReasonRuntime}
	status.AppliedImageConfigRefs = slices.DeleteFunc(status.AppliedImageConfigRefs, func(ref pkgv1.ImageConfigReference) bool {
		return ref.Reason == want.Reason && ref != want
	})
	if name != "" && !slices.Contains(status.AppliedImageConfigRefs, want) {
		status.AppliedImageConfigRefs = append(status.AppliedImageConfigRefs, want)
	}
}

// attributeToConfig adds the config's name to a validation error. The fields that the operator sets
// are valid, so the config must be the cause.
func attributeToConfig(err error, config *v1beta1.DeploymentRuntimeConfig) error {
	rejected := apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)
	if config.Name == "" || !rejected {
		return err
	}
	return fmt.Errorf("%w (DeploymentRuntimeConfig %q)", err, config.Name)
}

func deploymentMetadata(config *v1beta1.DeploymentRuntimeConfig) v1beta1.TemplateMetadata {
	if t := config.Spec.DeploymentTemplate; t != nil && t.Metadata != nil {
		return *t.Metadata
	}
	return v1beta1.TemplateMetadata{}
}

func serviceMetadata(config *v1beta1.DeploymentRuntimeConfig) v1beta1.TemplateMetadata {
	if t := config.Spec.ServiceTemplate; t != nil && t.Metadata != nil {
		return *t.Metadata
	}
	return v1beta1.TemplateMetadata{}
}

func accountMetadata(config *v1beta1.DeploymentRuntimeConfig) v1beta1.TemplateMetadata {
	if t := config.Spec.ServiceAccountTemplate; t != nil && t.Metadata != nil {
		return *t.Metadata
	}
	return v1beta1.TemplateMetadata{}
}
