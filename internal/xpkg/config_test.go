// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xpkg

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
)

func imageConfig(name, prefix string, spec v1beta1.ImageConfigSpec) *v1beta1.ImageConfig {
	spec.MatchImages = []v1beta1.ImageMatch{{Prefix: "a-long-prefix-that-matches-nothing.io"}, {Type: "Prefix", Prefix: prefix}}
	return &v1beta1.ImageConfig{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: spec}
}

func rewriteTo(prefix string) v1beta1.ImageConfigSpec {
	return v1beta1.ImageConfigSpec{RewriteImage: &v1beta1.ImageRewrite{Prefix: prefix}}
}

func authenticateWith(secret string) v1beta1.ImageConfigSpec {
	return v1beta1.ImageConfigSpec{Registry: &v1beta1.RegistryConfig{
		Authentication: &v1beta1.RegistryAuthentication{PullSecretRef: corev1.LocalObjectReference{Name: secret}},
	}}
}

func TestConfigFor(t *testing.T) {
	verification := &v1beta1.ImageVerification{Provider: "Cosign"}
	api := newAPI(t,
		imageConfig("broad", "a.io", rewriteTo("wrong.io")),
		imageConfig("mirror", "a.io/acme", rewriteTo("m.io/x")),
		imageConfig("mirror-tie", "a.io/acme", rewriteTo("wrong.io")),
		imageConfig("second-rewrite", "m.io/x/p:v1", rewriteTo("wrong.io")),
		imageConfig("origin-secret", "a.io/acme/p", authenticateWith("wrong")),
		imageConfig("secret", "m.io", authenticateWith("pull")),
		imageConfig("verify", "", v1beta1.ImageConfigSpec{Verification: verification}),
		imageConfig("runtime", "m.io/x/p:v", v1beta1.ImageConfigSpec{Runtime: &v1beta1.ImageRuntime{ConfigRef: &pkgv1.RuntimeConfigReference{Name: "large"}}}),
		imageConfig("empty", "b.io", rewriteTo("")),
	)
	got, err := ConfigFor(t.Context(), api, "a.io/acme/p:v1")
	must(t, err)
	wantEqual(t, got, Config{
		Image: "m.io/x/p:v1", PullSecret: "pull",
		Verification: verification, VerificationSource: "verify",
		RuntimeConfig: "large", RuntimeConfigSource: "runtime",
		Applied: []pkgv1.ImageConfigReference{
			{Name: "mirror", Reason: "RewriteImage"}, {Name: "secret", Reason: "SetImagePullSecret"}, {Name: "verify", Reason: "VerifyImage"},
		},
	})
	if _, err := ConfigFor(t.Context(), api, "b.io/p:v1"); err == nil {
		t.Error("an empty replacement was accepted")
	}
}

func TestParseReference(t *testing.T) {
	digest := "sha256:" + strings.Repeat("a", 64)
	for text, want := range map[string]Reference{
		"a.io:5000/p":              {"a.io:5000/p", "", ""},
		"acme/p:v1":                {"acme/p", "v1", ""},
		"a.io:5000/p@" + digest:    {"a.io:5000/p", "", digest},
		"docker.io/p:v1@" + digest: {"docker.io/p", "v1", digest},
	} {
		got, err := ParseReference(text)
		must(t, err)
		wantEqual(t, got, want)
		wantEqual(t, got.String(), text)
	}
	for _, text := range []string{"", "a.io/../p:v1", "a.io/p@sha256:abc"} {
		if _, err := ParseReference(text); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}
