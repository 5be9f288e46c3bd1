// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"net/http"
	"testing"

	imagev1 "github.com/google/go-containerregistry/pkg/v1"
	corev1 "k8s.io/api/core/v1"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

func TestHostileImagesEstablishNothing(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	meta, valid := registry.Meta("Provider", nil), pkgtest.ImageWithKind(env, "Hostile")
	const role = "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: smuggled}}"
	for name, tc := range map[string]struct {
		image imagev1.Image
		fault registry.Fault
		want  string
	}{
		"truncated":    {registry.TruncatedPackage(meta, registry.CRD(pkgtest.Group(env), "Hostile")), nil, "is truncated"},
		"wrong-digest": {valid, registry.WrongDigest, "sha256 checksum"},
		"bomb":         {registry.Bomb("package.yaml"), nil, "larger than 200 MiB"},
		"two-metas":    {pkgtest.ImageWithKind(env, "Hostile", meta), nil, "second meta object"},
		"cluster-role": {pkgtest.ImageWithKind(env, "Hostile", role), nil, `ClusterRole "smuggled"`},
		"rate-limit":   {valid, registry.Status(http.StatusTooManyRequests), "429 Too Many Requests"},
	} {
		r := registry.New(t)
		r.SetFault(tc.fault)
		p := pkgtest.Install(env, pkgv1.Providers, env.Namespace+"-"+name, r.MustPush(t, "acme/p:v1", tc.image))
		pkgtest.WaitImageRejected(env, p, tc.want)
		if name == "bomb" {
			env.Delete(p) // Each retry would decompress 200 MiB.
		}
	}

	// A package that lacked credentials installs while the others keep failing.
	r, pullSecret := registry.NewPrivate(t), env.Namespace+"-pull"
	private := pkgtest.Install(env, pkgv1.Providers, env.Namespace+"-private", r.MustPush(t, "acme/p:v1", pkgtest.ImageWithKind(env, "Private")), func(p pkgv1.Package) {
		p.CommonSpec().PackagePullSecrets = []corev1.LocalObjectReference{{Name: pullSecret}}
	})
	pkgtest.WaitImageRejected(env, private, "401 Unauthorized", pullSecret)
	pkgtest.ExpectKindNotEstablished(env, "Private")
	env.Create(r.PullSecret(installation.Namespace, pullSecret))
	pkgtest.WaitHealthy(env, private)
	pkgtest.ExpectKindNotEstablished(env, "Hostile")
}
