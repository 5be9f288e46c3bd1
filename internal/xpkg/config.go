// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xpkg

import (
	"cmp"
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
)

// Config is the combined effect of all ImageConfigs on one reference.
type Config struct {
	// Image is the reference after rewriting.
	Image string
	// PullSecret names an additional pull secret, or is empty.
	PullSecret string
	// Verification is nil if the image needs no signature.
	Verification *v1beta1.ImageVerification
	// VerificationSource names the ImageConfig that sets Verification.
	VerificationSource string
	// RuntimeConfig names the DeploymentRuntimeConfig that replaces the package's, or is empty.
	RuntimeConfig string
	// RuntimeConfigSource names the ImageConfig that sets RuntimeConfig.
	RuntimeConfigSource string
	// Applied lists the ImageConfigs that set Image, PullSecret and Verification.
	Applied []pkgv1.ImageConfigReference
}

// ConfigFor returns the configuration of an image reference or a repository. Rewriting matches the
// original reference, and the other settings match the rewritten one.
func ConfigFor(ctx context.Context, reader client.Reader, ref string) (Config, error) {
	var list v1beta1.ImageConfigList
	if err := reader.List(ctx, &list); err != nil {
		return Config{}, fmt.Errorf("cannot list ImageConfigs: %w", err)
	}
	type spec = v1beta1.ImageConfigSpec
	config := Config{Image: ref}
	if c, rest := bestMatch(list.Items, ref, func(s spec) bool { return s.RewriteImage != nil }); c != nil {
		if c.Spec.RewriteImage.Prefix == "" {
			return Config{}, fmt.Errorf("cannot rewrite %s: spec.rewriteImage.prefix of ImageConfig %q is empty", ref, c.Name)
		}
		config.Image = c.Spec.RewriteImage.Prefix + rest
		config.Applied = append(config.Applied, pkgv1.ImageConfigReference{Name: c.Name, Reason: pkgv1.ImageConfigReasonRewrite})
	}
	if c, _ := bestMatch(list.Items, config.Image, setsPullSecret); c != nil {
		config.PullSecret = c.Spec.Registry.Authentication.PullSecretRef.Name
		config.Applied = append(config.Applied, pkgv1.ImageConfigReference{Name: c.Name, Reason: pkgv1.ImageConfigReasonPullSecret})
	}
	if c, _ := bestMatch(list.Items, config.Image, func(s spec) bool { return s.Verification != nil }); c != nil {
		config.Verification = c.Spec.Verification
		config.VerificationSource = c.Name
		config.Applied = append(config.Applied, pkgv1.ImageConfigReference{Name: c.Name, Reason: pkgv1.ImageConfigReasonVerify})
	}
	if c, _ := bestMatch(list.Items, config.Image, setsRuntimeConfig); c != nil {
		config.RuntimeConfig = c.Spec.Runtime.ConfigRef.Name
		config.RuntimeConfigSource = c.Name
	}
	return config, nil
}

func setsPullSecret(s v1beta1.ImageConfigSpec) bool {
	return s.Registry != nil && s.Registry.Authentication != nil && s.Registry.Authentication.PullSecretRef.Name != ""
}

func setsRuntimeConfig(s v1beta1.ImageConfigSpec) bool {
	return s.Runtime != nil && s.Runtime.ConfigRef != nil
}

// bestMatch returns the eligible config with the longest prefix of ref, and the rest of ref. A
// prefix that matches as written wins a tie, followed by the first name, so that the result does not
// depend on the order of the list.
func bestMatch(configs []v1beta1.ImageConfig, ref string, eligible func(v1beta1.ImageConfigSpec) bool) (*v1beta1.ImageConfig, string) {
	var best *v1beta1.ImageConfig
	var found prefixMatch
	for i := range configs {
		c := &configs[i]
		for _, image := range c.Spec.MatchImages {
			m, ok := matchPrefix(ref, image.Prefix)
			if !ok || !eligible(c.Spec) {
				continue
			}
			if best == nil || cmp.Or(m.compare(found), cmp.Compare(c.Name, best.Name)) < 0 {
				best = c
				found = m
			}
		}
	}
	return best, found.rest
}
