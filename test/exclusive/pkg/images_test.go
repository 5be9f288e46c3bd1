// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package pkg_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/xpkg/cosign"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

const imagesGroup = "images.example.org"

// imageWithKind returns a provider that defines one kind.
func imageWithKind(kind string, more ...any) v1.Image {
	return registry.Package(append([]any{registry.Meta("Provider", nil), registry.CRD(imagesGroup, kind)}, more...)...)
}

func assertKindNotEstablished(env *framework.Env, kind string) {
	env.T.Helper()
	key := client.ObjectKeyFromObject(registry.CRD(imagesGroup, kind))
	for _, obj := range []client.Object{&extv1alpha1.ManagedResourceDefinition{}, &apiextensionsv1.CustomResourceDefinition{}} {
		if err := env.Client.Get(env.T.Context(), key, obj); !apierrors.IsNotFound(err) {
			env.T.Errorf("%T %s: got %v, want NotFound", obj, key.Name, err)
		}
	}
}

// waitImageRejected waits for a failed pull, and checks that the package has no revision.
func waitImageRejected(env *framework.Env, p pkgv1.Package, words ...string) {
	env.T.Helper()
	env.WaitCondition(p, "Installed", "False", "UnpackingPackage")
	env.WaitConditionMessage(p, "Installed", words...)
	list := p.PackageKind().NewRevisionList()
	env.Must(env.Client.List(env.T.Context(), list, client.MatchingLabels{pkgv1.LabelParentPackage: p.GetName()}))
	if n := len(list.Revisions()); n > 0 {
		env.T.Errorf("%s has %d revisions", p.GetName(), n)
	}
}

func TestHostileImagesEstablishNothing(t *testing.T) {
	env := parallelEnv(t)
	meta, valid := registry.Meta("Provider", nil), imageWithKind("Hostile")
	const role = "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: smuggled}}"
	for name, tc := range map[string]struct {
		image v1.Image
		fault registry.Fault
		want  string
	}{
		"truncated":    {registry.TruncatedPackage(meta, registry.CRD(imagesGroup, "Hostile")), nil, "is truncated"},
		"wrong-digest": {valid, registry.WrongDigest, "sha256 checksum"},
		"bomb":         {registry.Bomb("package.yaml"), nil, "larger than 200 MiB"},
		"two-metas":    {imageWithKind("Hostile", meta), nil, "second meta object"},
		"cluster-role": {imageWithKind("Hostile", role), nil, `ClusterRole "smuggled"`},
		"rate-limit":   {valid, registry.Status(http.StatusTooManyRequests), "429 Too Many Requests"},
	} {
		r := registry.New(t)
		r.SetFault(tc.fault)
		waitImageRejected(env, installPackage(env, pkgv1.Providers, "hostile-"+name, r.MustPush(t, "acme/p:v1", tc.image)), tc.want)
	}

	// A package that lacked credentials installs while the others keep failing.
	r := registry.NewPrivate(t)
	private := installPackage(env, pkgv1.Providers, "hostile-private", r.MustPush(t, "acme/p:v1", imageWithKind("Private")), func(p pkgv1.Package) {
		p.CommonSpec().PackagePullSecrets = []corev1.LocalObjectReference{{Name: "images-pull"}}
	})
	waitImageRejected(env, private, "401 Unauthorized", "images-pull")
	assertKindNotEstablished(env, "Private")
	env.Create(r.PullSecret(installation.Namespace, "images-pull"))
	waitHealthy(env, private)
	assertKindNotEstablished(env, "Hostile")
}

func TestHangingRegistryDelaysNoOtherPackage(t *testing.T) {
	env := serialEnv(t)
	timeout := func(d time.Duration) framework.OperatorOption {
		return func(o *app.Options, _ *rest.Config) { o.Registry.Timeout = d }
	}
	operator := startOperator(env, timeout(time.Hour))
	r := registry.New(t)
	r.SetFault(registry.Hang)
	hanging := make([]pkgv1.Package, 20)
	for i := range hanging {
		hanging[i] = installPackage(env, pkgv1.Providers, fmt.Sprint("hanging-", i), r.Ref(fmt.Sprintf("acme/p%d:v1", i)))
	}
	env.Eventually("all pulls to hang", func() (bool, string) { return r.Requests() >= len(hanging), fmt.Sprint(r.Requests(), " requests") })
	waitHealthy(env, installPackage(env, pkgv1.Providers, "not-hanging", registry.New(t).MustPush(t, "acme/p:v1", imageWithKind("Prompt"))))

	operator.Stop()
	startOperator(env, timeout(200*time.Millisecond))
	waitImageRejected(env, hanging[0], "timed out waiting for the registry")
}

func TestPK8MovedTagCannotBypassVerification(t *testing.T) {
	env := serialEnv(t)
	sigstore := registry.NewSigstore()
	trustedRoot, err := sigstore.WriteTrustedRoot(t.TempDir())
	env.Must(err)
	verifying := func(o *app.Options, _ *rest.Config) {
		o.Registry.Verifier, err = cosign.NewVerifier(trustedRoot)
		env.Must(err)
	}
	r, signed, signer := registry.New(t), imageWithKind("Signed"), sigstore.KeySigner()
	image := r.MustPush(t, "acme/p:v1", imageWithKind("Unsigned"))
	r.MustPush(t, "acme/p:signed", signed)
	r.Attach(t, "acme/p", signed, registry.SignatureTag, signer.Signature(signed))
	var moved atomic.Bool
	r.SetFault(func(w http.ResponseWriter, req *http.Request, next http.Handler) {
		if prefix, ok := strings.CutSuffix(req.URL.Path, "/v1"); ok && !moved.Swap(true) {
			req.URL.Path = prefix + "/signed"
		}
		next.ServeHTTP(w, req)
	})
	key := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: installation.Namespace, Name: "pk8"}, Data: map[string][]byte{"key": signer.PEM}}
	env.Create(key)
	env.Create(&pkgv1beta1.ImageConfig{ObjectMeta: metav1.ObjectMeta{Name: "pk8"}, Spec: pkgv1beta1.ImageConfigSpec{
		MatchImages: []pkgv1beta1.ImageMatch{{Prefix: r.Ref("")}},
		Verification: &pkgv1beta1.ImageVerification{Provider: "Cosign", Cosign: &pkgv1beta1.CosignVerification{
			Authorities: []pkgv1beta1.CosignAuthority{{
				Name: "release",
				Key:  &pkgv1beta1.KeyRef{SecretRef: pkgv1beta1.SecretKeySelector{Name: "pk8", Key: "key"}, HashAlgorithm: "sha256"},
			}},
		}},
	}})
	operator := startOperator(env, verifying)
	p := installPackage(env, pkgv1.Providers, "pk8", image)
	revision := waitHealthy(env, p)

	// With an empty cache, the operator must download the recorded digest. A spec change resolves
	// the tag again.
	operator.Stop()
	definition := &extv1alpha1.ManagedResourceDefinition{ObjectMeta: registry.CRD(imagesGroup, "Signed").ObjectMeta}
	env.Must(env.Client.Delete(t.Context(), definition))
	startOperator(env, verifying)
	env.WaitCondition(definition, "Established", "True", "EstablishedManagedResource")
	framework.Update(env, p, func(p pkgv1.Package) { p.CommonSpec().PackagePullPolicy = new(corev1.PullAlways) })
	env.WaitConditionMessage(p, "Installed", `ImageConfig "pk8"`, `authority "release"`, "no signature")
	waitImageRejected(env, installPackage(env, pkgv1.Providers, "pk8-late", image), "no signature")

	assertKindNotEstablished(env, "Unsigned")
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
}
