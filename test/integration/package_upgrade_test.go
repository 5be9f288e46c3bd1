// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// waitUpgradeFailed waits until the package reports the cause and the revision that still serves. It
// fails if kubectl wait --for=condition=Healthy could have succeeded.
func waitUpgradeFailed(env *framework.Env, p pkgv1.Package, serving pkgv1.Revision, cause string) {
	env.T.Helper()
	want := fmt.Sprintf("%q is still serving", serving.GetName())
	env.Eventually("the upgrade to fail with "+cause, func() (bool, string) {
		env.Must(env.Client.Get(env.T.Context(), client.ObjectKeyFromObject(p), p))
		c := p.CommonStatus().GetCondition("Healthy")
		if c.ObservedGeneration != p.GetGeneration() {
			return false, fmt.Sprint(c)
		}
		if c.Status != corev1.ConditionFalse || c.Reason != "UnhealthyPackageRevision" {
			env.T.Fatalf("got %v, want the package to be unhealthy", c)
		}
		return strings.Contains(c.Message, cause) && strings.Contains(c.Message, want), c.Message
	})
	if ok, got := env.HasField(serving, "Active", "spec", "desiredState")(); !ok {
		env.T.Errorf("the previous revision: %s", got)
	}
}

func TestFailedUpgradeIsUnhealthyAndKeepsPreviousRevision(t *testing.T) {
	t.Parallel()
	for _, kind := range pkgv1.PackageKinds() {
		t.Run(kind.Name, func(t *testing.T) {
			env := framework.Parallel(t)
			c := pkgtest.NewCatalog(env)
			c.Publish(kind, "base:v1.0.0")
			c.Push("base:v1.2.0", registry.Meta(kind.Name, nil), registry.Meta(kind.Name, nil))
			c.Push("base:v1.3.0", registry.Meta(kind.Name, map[string]any{"crossplane": map[string]any{"version": ">=v99"}}))
			c.Publish(kind, "base:v1.4.0", c.Needs(pkgv1.Configurations, "absent", "*"))
			c.Publish(kind, "base:v1.5.0")
			base := c.Install(kind, "base", "base:v1.0.0")
			serving := pkgtest.WaitHealthy(env, base)
			fail := func(tag, cause string) {
				pkgtest.SetImage(env, base, c.Ref("base:"+tag))
				waitUpgradeFailed(env, base, serving, cause)
			}
			fail("v1.1.0", "404")
			fail("v1.2.0", "second meta object")
			fail("v1.3.0", ">=v99")

			c.Publish(pkgv1.Configurations, "app:v1.0.0", c.Needs(kind, "base", "v1.0.0"))
			dependent := c.Install(pkgv1.Configurations, "app", "app:v1.0.0")
			pkgtest.WaitHealthy(env, dependent)
			env.Delete(dependent)
			fail("v1.4.0", c.Ref("absent"))

			pkgtest.SetImage(env, base, c.Ref("base:v1.5.0"))
			pkgtest.WaitHealthy(env, base)
			env.Eventually("the previous revision to step down", func() (bool, string) {
				state := env.Field(serving, "spec", "desiredState")
				return state != "Active", fmt.Sprint(state)
			})
		})
	}
}

func TestPackageIsUnhealthyUntilItsRevisionIsActivated(t *testing.T) {
	t.Parallel()
	for _, kind := range pkgv1.PackageKinds() {
		t.Run(kind.Name, func(t *testing.T) {
			p := pkgtest.NewPublisher(framework.Parallel(t))
			pkg := p.Install(kind, "manual:v1")
			previous := pkgtest.WaitHealthy(p.Env, pkg)
			image := p.Push(kind, "manual:v2")
			framework.Update(p.Env, pkg, func(pkg pkgv1.Package) {
				pkg.CommonSpec().Package, pkg.CommonSpec().RevisionActivationPolicy = image, new(pkgv1.ActivationManual)
			})
			revision := pkgtest.WaitEstablished(p.Env, pkg)
			p.WaitConditionMessage(pkg, "Healthy", revision.GetName(), "is not active")
			p.WaitCondition(pkg, "Healthy", "False", "UnhealthyPackageRevision")
			if kind == pkgv1.Functions {
				waitUpgradeFailed(p.Env, pkg, previous, "is not active")
			}
			framework.Update(p.Env, revision, func(r pkgv1.Revision) { r.CommonSpec().DesiredState = pkgv1.RevisionActive })
			pkgtest.WaitHealthy(p.Env, pkg)
		})
	}
}

func TestRejectedCRDKeepsPreviousProviderRunning(t *testing.T) {
	label.Mark(t, label.Safety)
	p := pkgtest.NewPublisher(framework.Parallel(t))
	pkg := p.Install(pkgv1.Providers, "provider:v1", p.CRD("Bucket"), p.CRD("ProviderConfig"))
	serving := pkgtest.WaitHealthy(p.Env, pkg)
	resource := p.CreateResource("Bucket")
	deployment := p.Get(pkgtest.RuntimeObject(&appsv1.Deployment{}, serving.GetName()))
	dropStoredVersion := func(crd *extv1.CustomResourceDefinition) { crd.Spec.Versions[0].Name = "v2" }
	upgrade := func(tag, kind string, edit func(*extv1.CustomResourceDefinition)) {
		crds := map[string]any{"Bucket": p.CRD("Bucket"), "ProviderConfig": p.CRD("ProviderConfig")}
		edited := p.CRD(kind)
		edit(edited)
		crds[kind] = edited
		pkgtest.SetImage(p.Env, pkg, p.Push(pkgv1.Providers, "provider:"+tag, slices.Collect(maps.Values(crds))...))
		waitUpgradeFailed(p.Env, pkg, serving, edited.Name)
		p.ExpectSameUID(deployment, resource)
		p.Expect(p.MRD("Bucket"), "metadata.generation", 1)
	}
	upgrade("v2", "ProviderConfig", dropStoredVersion)
	upgrade("v3", "Queue", func(crd *extv1.CustomResourceDefinition) { crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Type = "string" })
	upgrade("v4", "Bucket", dropStoredVersion)

	t.Log("A user can force the upgrade. The package then reports the CRD until it is accepted.")
	forced := pkgtest.CurrentRevision(p.Env, pkg)
	framework.Update(p.Env, forced, func(r pkgv1.Revision) { r.CommonSpec().DesiredState = pkgv1.RevisionActive })
	reportAvailablePods(p.Env, forced, forced.GetName(), 1)
	p.WaitConditionMessage(pkg, "Healthy", p.CRD("Bucket").Name, "is not up to date", "storedVersions")
	pkgtest.SetImage(p.Env, pkg, p.Push(pkgv1.Providers, "provider:v5", p.CRD("Bucket")))
	p.WaitControlledBy(pkgtest.WaitHealthy(p.Env, pkg), p.CRD("Bucket"))
	p.ExpectSameUID(resource)
}

func TestFunctionFollowsDigestOfItsOnlyDependent(t *testing.T) {
	env := framework.Parallel(t)
	c := pkgtest.NewCatalog(env)
	digests := map[string]string{}
	for _, tag := range []string{"v1", "v2", "v3"} {
		digests[tag] = c.Push("fn:"+tag, registry.Meta(pkgv1.KindFunction, map[string]any{"capabilities": []string{tag}}))
		c.Publish(pkgv1.Configurations, "app:"+tag, c.Needs(pkgv1.Functions, "fn", digests[tag]))
	}
	app := c.Install(pkgv1.Configurations, "app", "app:v1")
	var fn pkgv1.Package
	waitFollowed := func(tag string) {
		t.Helper()
		fn = c.WaitImage(pkgv1.Functions, "fn", "@"+digests[tag])
		pkgtest.WaitHealthy(env, app)
	}
	waitBlocked := func(by, tag string) {
		t.Helper()
		c.WaitProblem("fn", c.Ref("fn@"+digests[tag]+" is incompatible"), c.Ref(by))
	}
	waitFollowed("v1")
	pkgtest.SetImage(env, app, c.Ref("app:v2"))
	waitFollowed("v2")

	t.Log("An upgrade that is rejected leaves the Function alone.")
	serving := pkgtest.CurrentRevision(env, app)
	c.Push("app:invalid", registry.Meta(pkgv1.KindConfiguration, map[string]any{"dependsOn": []any{c.Needs(pkgv1.Functions, "fn", digests["v3"])}}),
		map[string]any{
			"apiVersion": "apiextensions.crossplane.io/v1", "kind": "Composition", "metadata": map[string]any{"name": env.Namespace},
			"spec": map[string]any{"compositeTypeRef": map[string]any{"apiVersion": "example.org/v1", "kind": "Invalid"}, "mode": "Pipeline"},
		})
	pkgtest.SetImage(env, app, c.Ref("app:invalid"))
	waitUpgradeFailed(env, app, serving, "Composition")
	if ok, got := env.HasField(fn, c.Ref("fn@"+digests["v2"]), "spec", "package")(); !ok {
		t.Errorf("the Function: %s", got)
	}
	pkgtest.SetImage(env, app, c.Ref("app:v2"))
	waitFollowed("v2")

	t.Log("A second dependent prevents the change.")
	c.Publish(pkgv1.Configurations, "other:v1", c.Needs(pkgv1.Functions, "fn", digests["v2"]))
	other := c.Install(pkgv1.Configurations, "other", "other:v1")
	pkgtest.WaitHealthy(env, other)
	pkgtest.SetImage(env, app, c.Ref("app:v3"))
	waitBlocked("app:v3", "v2")
	env.Delete(other)
	waitFollowed("v3")

	t.Log("The change waits for a manual activation.")
	framework.Update(env, app, func(p pkgv1.Package) {
		p.CommonSpec().Package, p.CommonSpec().RevisionActivationPolicy = c.Ref("app:v1"), new(pkgv1.ActivationManual)
	})
	waitBlocked("app:v1", "v3")
	framework.Update(env, pkgtest.CurrentRevision(env, app), func(r pkgv1.Revision) { r.CommonSpec().DesiredState = pkgv1.RevisionActive })
	waitFollowed("v1")

	t.Log("An edited Function keeps its version.")
	env.MergePatch(fn, `{"spec":{"revisionHistoryLimit":3}}`)
	framework.Update(env, app, func(p pkgv1.Package) {
		p.CommonSpec().Package, p.CommonSpec().RevisionActivationPolicy = c.Ref("app:v2"), new(pkgv1.ActivationAutomatic)
	})
	waitBlocked("app:v2", "v1")
}
