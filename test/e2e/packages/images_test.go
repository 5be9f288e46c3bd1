// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package packages

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/xpkg/cosign"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

func TestMovedTagCannotBypassVerification(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.New(t)
	sigstore := registry.NewSigstore()
	trustedRoot, err := sigstore.WriteTrustedRoot(t.TempDir())
	env.Must(err)
	verifying := func(o *app.Options, _ *rest.Config) {
		o.Registry.Verifier, err = cosign.NewVerifier(trustedRoot)
		env.Must(err)
	}
	r, signed, signer := registry.New(t), pkgtest.ImageWithKind(env, "Signed"), sigstore.KeySigner()
	image := r.MustPush(t, "acme/p:v1", pkgtest.ImageWithKind(env, "Unsigned"))
	r.MustPush(t, "acme/p:signed", signed)
	r.Attach(t, "acme/p", signed, registry.SignatureTag, signer.Signature(signed))
	var moved atomic.Bool
	r.SetFault(func(w http.ResponseWriter, req *http.Request, next http.Handler) {
		if prefix, ok := strings.CutSuffix(req.URL.Path, "/v1"); ok && !moved.Swap(true) {
			req.URL.Path = prefix + "/signed"
		}
		next.ServeHTTP(w, req)
	})
	key := &corev1.Secret{Namespace: installation.Namespace, Name: "moved-tag", Data: map[string][]byte{"key": signer.PEM}}
	env.Create(key)
	env.Create(&pkgv1beta1.ImageConfig{Name: "moved-tag", Spec: pkgv1beta1.ImageConfigSpec{
		MatchImages: []pkgv1beta1.ImageMatch{{Prefix: r.Ref("")}},
		Verification: &pkgv1beta1.ImageVerification{Provider: "Cosign", Cosign: &pkgv1beta1.CosignVerification{
			Authorities: []pkgv1beta1.CosignAuthority{{
				Name: "release",
				Key:  &pkgv1beta1.KeyRef{SecretRef: pkgv1beta1.SecretKeySelector{Name: "moved-tag", Key: "key"}, HashAlgorithm: "sha256"},
			}},
		}},
	}})
	operator := startOperator(env, verifying)
	p := pkgtest.Install(env, pkgv1.Providers, "moved-tag", image)
	revision := pkgtest.WaitHealthy(env, p)

	// With an empty cache, the operator must download the recorded digest. A spec change resolves
	// the tag again.
	operator.Stop()
	definition := &extv1alpha1.ManagedResourceDefinition{ObjectMeta: registry.CRD(pkgtest.Group(env), "Signed").ObjectMeta}
	env.Must(env.Client.Delete(t.Context(), definition))
	startOperator(env, verifying)
	env.WaitCondition(definition, "Established", "True", "EstablishedManagedResource")
	framework.Update(env, p, func(p pkgv1.Package) { p.CommonSpec().PackagePullPolicy = new(corev1.PullAlways) })
	env.WaitConditionMessage(p, "Installed", `ImageConfig "moved-tag"`, `authority "release"`, "no signature")
	pkgtest.WaitImageRejected(env, pkgtest.Install(env, pkgv1.Providers, "moved-tag-late", image), "no signature")

	pkgtest.ExpectKindNotEstablished(env, "Unsigned")
	var deployments appsv1.DeploymentList
	env.Must(env.Client.List(t.Context(), &deployments))
	var running []string
	for _, d := range deployments.Items {
		if image := d.Spec.Template.Spec.Containers[0].Image; strings.HasPrefix(image, r.Ref("")) {
			running = append(running, image)
		}
	}
	if len(running) != 1 || !strings.HasSuffix(running[0], "@"+registry.Digest(signed)) {
		t.Errorf("the Deployments run %q, want only the signed digest of revision %s", running, revision.GetName())
	}

	// The same policy applies to the functions that a pipeline names by digest.
	signedFunction, unsignedFunction := framework.FunctionPackage("signed"), framework.FunctionPackage("unsigned")
	accepted := pkgv1.DigestID(r.MustPush(t, "acme/f:signed", signedFunction) + "@" + registry.Digest(signedFunction))
	rejected := pkgv1.DigestID(r.MustPush(t, "acme/f:unsigned", unsignedFunction) + "@" + registry.Digest(unsignedFunction))
	r.Attach(t, "acme/f", signedFunction, registry.SignatureTag, signer.Signature(signedFunction))
	publisher := pkgtest.NewPublisher(env)
	composition := publisher.Decode(`{apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: moved-tag}, spec: {
		compositeTypeRef: {apiVersion: example.org/v1, kind: Unused}, pipeline: [{step: a, function: %q}, {step: b, function: %q}]}}`, accepted, rejected)
	env.Create(composition)
	unverified := &pkgv1.FunctionRevision{Name: pkgv1.ExternalRevisionName(rejected)}
	env.WaitConditionMessage(unverified, "RevisionHealthy", "no signature")
	d := framework.RuntimeObject(&appsv1.Deployment{}, pkgv1.ExternalRevisionName(accepted))
	env.Eventually("the signed function to be deployed", env.HasField(d, d.GetName(), "metadata", "name"))
	publisher.Expect(framework.RuntimeObject(&appsv1.Deployment{}, unverified.Name), "metadata.uid", nil)
	env.Delete(composition)
	publisher.WaitDeleted(&pkgv1.Function{Name: "acme-f"})
}
