// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	pkgreconcile "github.com/crosswatch-io/crosswatch/internal/xpkg/reconcile"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

func TestMissingDependenciesAreInstalled(t *testing.T) {
	env := framework.Parallel(t)
	c := pkgtest.NewCatalog(env)
	for _, tag := range []string{"v1.2.0", "v1.10.0", "v1.11", "v1.12.0-rc.1", "v2.0.0", "latest"} {
		c.Publish(pkgv1.Providers, "base:"+tag)
	}
	digest := c.Publish(pkgv1.Functions, "fn:v1.0.0")
	c.Publish(pkgv1.Configurations, "network:1.0.0", map[string]any{"provider": c.Ref("base"), "version": "<v2"})
	c.Publish(pkgv1.Configurations, "app:v1.0.0", c.Needs(pkgv1.Configurations, "network", ">=v1"), c.Needs(pkgv1.Functions, "fn", digest))

	root := c.Install(pkgv1.Configurations, "app", "app:v1.0.0")
	revision := pkgtest.WaitEstablished(env, root)
	if s := revision.CommonStatus(); s.FoundDependencies != 3 || s.InstalledDependencies != 3 || s.InvalidDependencies != 0 {
		t.Errorf("status = %+v, want 3 dependencies found and installed", s)
	}
	want := []pkgv1beta1.LockPackage{{
		Name: revision.GetName(), APIVersion: "pkg.crossplane.io/v1", Kind: "Configuration", Source: c.Ref("app"), Version: "v1.0.0",
		Dependencies: []pkgv1beta1.Dependency{
			{APIVersion: "pkg.crossplane.io/v1", Kind: "Configuration", Package: c.Ref("network"), Constraints: ">=v1"},
			{APIVersion: "pkg.crossplane.io/v1", Kind: "Function", Package: c.Ref("fn"), Constraints: digest},
		},
	}}
	if diff := cmp.Diff(want, c.Entries("app")); diff != "" {
		t.Errorf("Lock entries (-want +got):\n%s", diff)
	}
	c.WaitImage(pkgv1.Functions, "fn", "@"+digest)
	base := c.WaitImage(pkgv1.Providers, "base", ":v1.10.0")
	if owners := base.GetOwnerReferences(); len(owners) > 0 {
		t.Errorf("the dependency would be deleted with %v", owners)
	}

	env.DeleteInstance(base)
	pkgtest.WaitEstablished(env, c.WaitImage(pkgv1.Providers, "base", ":v1.10.0"))
	env.Delete(root)
	env.Eventually("the entry to be removed", func() (bool, string) { return len(c.Entries("app")) == 0, "it exists" })
}

// unsupportedProvider returns the meta object of a Provider whose revision stays out of the Lock
// until ignoreVersionConstraint is applied to it.
func unsupportedProvider() any {
	return registry.Meta("Provider", map[string]any{"crossplane": map[string]any{"version": ">=v99"}})
}

func ignoreVersionConstraint(p pkgv1.Package) { p.CommonSpec().IgnoreCrossplaneConstraints = new(true) }

// stepDown deactivates the revision that a failed upgrade has left active, so that its package is
// between two revisions.
func stepDown(env *framework.Env, p pkgv1.Package, previous pkgv1.Revision) {
	env.T.Helper()
	pkgtest.CurrentRevision(env, p)
	framework.Update(env, previous, func(r pkgv1.Revision) { r.CommonSpec().DesiredState = pkgv1.RevisionInactive })
}

func TestDuplicatePackageAffectsOnlyItself(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	c := pkgtest.NewCatalog(env)
	crd := registry.CRD(pkgtest.Group(env), "Bucket")
	c.Push("base:v1.0.0", registry.Meta("Provider", nil), crd)
	c.Push("base:v2.0.0", unsupportedProvider(), crd)
	c.Publish(pkgv1.Providers, "other:v1.0.0")
	original := c.Install(pkgv1.Providers, "original", "base:v1.0.0")
	installed := pkgtest.WaitHealthy(env, original)

	duplicate := c.Install(pkgv1.Providers, "duplicate", "base:v1.0.0")
	env.WaitConditionMessage(duplicate, "Healthy", "already installed", original.GetName())
	pkgtest.WaitHealthy(env, c.Install(pkgv1.Providers, "other", "other:v1.0.0"))
	pkgtest.WaitHealthy(env, original)

	// The duplicate must not take the source while the original is between two revisions.
	pkgtest.SetImage(env, original, c.Ref("base:v2.0.0"))
	stepDown(env, original, installed)
	env.Eventually("the original to leave the Lock", func() (bool, string) { return len(c.Entries("base")) == 0, fmt.Sprint(c.Entries("base")) })
	late := c.Install(pkgv1.Providers, "late", "base:v1.0.0")
	env.WaitConditionMessage(late, "Healthy", "already installed", original.GetName())
	env.Delete(late)

	// A second failed upgrade puts the revision that installed the CRD beyond the history limit.
	c.Push("base:v3.0.0", unsupportedProvider(), crd)
	pkgtest.SetImage(env, original, c.Ref("base:v3.0.0"))
	pkgtest.CurrentRevision(env, original)
	env.Consistently("the installed revision is retained", time.Second, func() (bool, string) {
		revision := env.Get(installed)
		return revision.GetUID() != "" && revision.GetDeletionTimestamp() == nil, "it was pruned"
	})
	framework.Update(env, original, ignoreVersionConstraint)
	pkgtest.WaitHealthy(env, original)
	env.Eventually("the replaced revision to be pruned", env.HasField(installed, nil, "metadata", "uid"))

	env.Delete(original)
	pkgtest.WaitEstablished(env, duplicate)
}

func TestDependencyIsNotDuplicatedDuringItsUpgrade(t *testing.T) {
	env := framework.Parallel(t)
	c := pkgtest.NewCatalog(env)
	c.Publish(pkgv1.Providers, "base:v1.0.0")
	c.Push("base:v2.0.0", unsupportedProvider())
	base := c.Install(pkgv1.Providers, "hand-named", "base:v1.0.0")
	packages := map[string]pkgv1.Package{"base": base}
	for _, name := range []string{"s3", "ec2"} {
		c.Publish(pkgv1.Providers, name+":v1.0.0", c.Needs(pkgv1.Providers, "base", "v1.0.0"))
		c.Publish(pkgv1.Providers, name+":v2.0.0", c.Needs(pkgv1.Providers, "base", "v2.0.0"))
		packages[name] = c.Install(pkgv1.Providers, name, name+":v1.0.0")
		pkgtest.WaitEstablished(env, packages[name])
	}
	previous := pkgtest.WaitEstablished(env, base)
	for name, p := range packages {
		pkgtest.SetImage(env, p, c.Ref(name+":v2.0.0"))
	}
	c.WaitProblem("base", "waiting for its latest change")
	stepDown(env, base, previous)
	c.WaitProblem("base", "waiting for Provider", base.GetName(), c.Ref("base")+" (v2.0.0)")
	framework.Update(env, base, ignoreVersionConstraint)
	for _, p := range packages {
		pkgtest.WaitEstablished(env, p)
	}
	if got := len(c.Installed()); got != 3 {
		t.Errorf("%d packages are installed, want 3", got)
	}
}

func TestDependencyWithTagAndDigestSatisfiesBoth(t *testing.T) {
	env := framework.Parallel(t)
	c := pkgtest.NewCatalog(env)
	digest := c.Publish(pkgv1.Providers, "base:v2.5.0")
	c.Push("base:v2.5.0", unsupportedProvider()) // pulling the moved tag would fail
	c.Publish(pkgv1.Configurations, "range:v1.0.0", c.Needs(pkgv1.Providers, "base", ">=v2.0.0"))
	c.Publish(pkgv1.Configurations, "pin:v1.0.0", c.Needs(pkgv1.Providers, "base", digest))

	pkgtest.WaitEstablished(env, c.Install(pkgv1.Providers, "hand-named", "base:v2.5.0@"+digest))
	pkgtest.WaitHealthy(env, c.Install(pkgv1.Configurations, "range", "range:v1.0.0"))
	pkgtest.WaitHealthy(env, c.Install(pkgv1.Configurations, "pin", "pin:v1.0.0"))
	if entries := c.Entries("base"); len(entries) != 1 || entries[0].Version != "v2.5.0" || len(c.Installed()) != 3 {
		t.Errorf("entries = %+v with %d packages, want one at v2.5.0 and 3 packages", entries, len(c.Installed()))
	}
}

func TestUnresolvableDependenciesDoNotBlockOthers(t *testing.T) {
	env := framework.Parallel(t)
	hanging, c := pkgtest.NewCatalog(env), pkgtest.NewCatalog(env)
	hanging.Registry.SetFault(registry.Hang)
	crd := registry.CRD(pkgtest.Group(env), "Bucket")
	c.Push("x:v1.0.0", registry.Meta("Provider", map[string]any{"dependsOn": []any{c.Needs(pkgv1.Providers, "y", "*")}}), crd)
	c.Publish(pkgv1.Providers, "y:v1.0.0", c.Needs(pkgv1.Providers, "x", "*"))
	c.Publish(pkgv1.Providers, "y:v2.0.0")
	y := c.Install(pkgv1.Providers, "y", "y:v1.0.0")
	x := c.WaitImage(pkgv1.Providers, "x", ":v1.0.0")
	for _, p := range []pkgv1.Package{x, y} {
		env.WaitConditionMessage(p, "Healthy", "cycle", c.Ref("x"), c.Ref("y"))
	}
	env.WaitConditionMessage(c.Lock(), "Resolved", "dependency cycle: "+c.Ref("x"))

	for _, image := range []string{"old:v1.0.0", "stuck:v1.0.0", "base:v1.0.0"} {
		c.Publish(pkgv1.Configurations, image)
	}
	c.Publish(pkgv1.Configurations, "broken:v1.0.0",
		hanging.Needs(pkgv1.Providers, "slow", "*"), c.Needs(pkgv1.Configurations, "old", ">=v2"), c.Needs(pkgv1.Configurations, "stuck", "*"))
	_, unique := pkgreconcile.Names(c.Ref("stuck"))
	pkgtest.Install(env, pkgv1.Configurations, unique, c.Ref("missing:v1.0.0"))
	c.Install(pkgv1.Configurations, "stuck", "broken:v1.0.0") // takes the other name of its dependency
	c.WaitProblem("old", "no tag", c.Ref("broken:v1.0.0 -> ")+c.Ref("old (>=v2)"))
	c.WaitProblem("stuck", "other packages have the names", unique)
	env.Eventually("a request to hang", func() (bool, string) { return hanging.Registry.Requests() > 0, "no request" })

	c.Publish(pkgv1.Configurations, "app:v1.0.0", c.Needs(pkgv1.Configurations, "base", "*"))
	pkgtest.WaitHealthy(env, c.Install(pkgv1.Configurations, "app", "app:v1.0.0"))
	if env.Get(pkgtest.MRD(crd.Name)).GetUID() != "" {
		t.Error("a package in a cycle established its objects")
	}
	pkgtest.SetImage(env, y, c.Ref("y:v2.0.0"))
	pkgtest.WaitEstablished(env, x)
}

func TestLegacyLockEntriesAreResolvedAndOrphansRemoved(t *testing.T) {
	env := framework.Parallel(t)
	c := pkgtest.NewCatalog(env)
	c.Publish(pkgv1.Configurations, "base:v1.0.0")
	// Pausing keeps the revision controller from rewriting the entry.
	paused := metav1.ObjectMeta{Name: env.Namespace + "-legacy", Annotations: map[string]string{"crossplane.io/paused": "true"}}
	p, revision := &pkgv1.Configuration{ObjectMeta: paused}, &pkgv1.ConfigurationRevision{ObjectMeta: paused}
	p.Spec.Package = c.Ref("legacy:v1.0.0")
	revision.Spec.Image, revision.Spec.DesiredState = p.Spec.Package, pkgv1.RevisionActive
	env.Create(p)
	env.Create(revision)
	framework.Update(env, c.Lock(), func(lock *pkgv1beta1.Lock) {
		for _, name := range []string{"legacy", "orphan"} {
			lock.Packages = append(lock.Packages, pkgv1beta1.LockPackage{
				Name: env.Namespace + "-" + name, Type: "Configuration", Source: c.Ref(name), Version: "v1.0.0",
				Dependencies: []pkgv1beta1.Dependency{{Type: "Configuration", Package: c.Ref("base"), Constraints: "*"}},
			})
		}
	})
	c.WaitImage(pkgv1.Configurations, "base", ":v1.0.0")
	env.Eventually("only the orphan to be removed", func() (bool, string) {
		return len(c.Entries("orphan")) == 0 && len(c.Entries("legacy")) == 1, fmt.Sprint(c.Lock().Packages)
	})
}
