// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"strings"
	"testing"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// The test registry cannot listen on port 443, so a leading zero provides the other spelling.
func TestSignaturePolicyMatchesOtherSpellingsOfRegistry(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	r := registry.New(t)
	image := r.MustPush(t, "org/unsigned:v1", registry.Package(registry.Meta("Configuration", nil)))
	env.Create(&pkgv1beta1.ImageConfig{Name: env.Namespace, Spec: pkgv1beta1.ImageConfigSpec{
		MatchImages: []pkgv1beta1.ImageMatch{{Prefix: r.Ref("org/")}},
		Verification: &pkgv1beta1.ImageVerification{Provider: "Cosign", Cosign: &pkgv1beta1.CosignVerification{
			Authorities: []pkgv1beta1.CosignAuthority{{
				Name: "release",
				Key:  &pkgv1beta1.KeyRef{SecretRef: pkgv1beta1.SecretKeySelector{Name: env.Namespace, Key: "key"}, HashAlgorithm: "sha256"},
			}},
		}},
	}})
	// The first package proves that the operator has observed the ImageConfig.
	for _, p := range []struct{ name, image string }{{"plain", image}, {"padded", strings.Replace(image, ":", ":0", 1)}} {
		configuration := &pkgv1.Configuration{Name: env.Namespace + "-" + p.name}
		configuration.Spec.Package = p.image
		env.Create(configuration)
		env.WaitConditionMessage(configuration, "Installed", "as required by ImageConfig", env.Namespace)
	}
}
