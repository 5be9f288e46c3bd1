// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/pki"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
)

// waitCrossplaneCanPassOn waits until a dry run of the apply with which Crossplane passes a runtime
// object to a new revision succeeds.
func waitCrossplaneCanPassOn(env *framework.Env, object client.Object, revision pkgv1.Revision) {
	env.T.Helper()
	pkgtest.WaitOnlyOwner(env, object, revision)
	env.Eventually(fmt.Sprintf("%T to accept another controller", object), framework.Succeeds(func() error {
		live, applied := env.Get(object), &unstructured.Unstructured{Object: map[string]any{}}
		if spec, ok := live.Object["spec"]; ok {
			applied.Object["spec"] = spec
		}
		applied.SetGroupVersionKind(live.GroupVersionKind())
		applied.SetNamespace(live.GetNamespace())
		applied.SetName(live.GetName())
		successor := *metav1.GetControllerOf(live)
		successor.Name, successor.UID = "successor", "successor"
		applied.SetOwnerReferences([]metav1.OwnerReference{successor})
		return env.Client.Apply(env.T.Context(), client.ApplyConfigurationFromUnstructured(applied),
			client.FieldOwner("pkg.crossplane.io/runtime"), client.ForceOwnership, client.DryRunAll)
	}))
}

// After a rollback, Crossplane must be able to call a Function and to upgrade any package.
func TestCrossplaneCanContinueWithUpgradedPackages(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	for _, kind := range []*pkgv1.PackageKind{pkgv1.Providers, pkgv1.Functions} {
		t.Run(kind.Name, func(t *testing.T) {
			p := pkgtest.NewPublisher(framework.Parallel(t))
			_, useConfig := pkgtest.CreateRuntimeConfig(p.Env)
			name := "p-" + p.Namespace
			pkg := pkgtest.Install(p.Env, kind, name, p.Push(kind, "package:v1"), useConfig)
			secret := pkgtest.RuntimeObject(&corev1.Secret{}, name+"-tls-server")
			applied := []client.Object{pkgtest.RuntimeObject(&corev1.Service{}, name), pkgtest.RuntimeObject(&corev1.ServiceAccount{}, p.Namespace)}
			if kind == pkgv1.Functions {
				applied = append(applied, secret)
			}
			var revision pkgv1.Revision
			for _, tag := range []string{"v1", "v2"} {
				pkgtest.SetImage(p.Env, pkg, p.Push(kind, "package:"+tag))
				revision = pkgtest.WaitHealthy(p.Env, pkg)
				for _, object := range applied {
					waitCrossplaneCanPassOn(p.Env, object, revision)
				}
			}
			if kind != pkgv1.Functions {
				return
			}
			host := name + "." + installation.Namespace
			shared := "dns:///" + host + ":9443"
			own := strings.Replace(shared, name, revision.GetName(), 1)
			p.Expect(revision, "status.endpoint", shared)
			p.Must(p.Client.Get(t.Context(), client.ObjectKeyFromObject(secret), secret))
			p.Must(pki.ParseBundle(secret.Data[corev1.TLSCertKey])[0].VerifyHostname(host))
			p.Expect(revision, "status.revisionEndpoint", own)
		})
	}
}
