// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package pkg_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// catalog publishes packages under an organization that is unique to the test.
type catalog struct {
	env      *framework.Env
	registry *registry.Registry
}

func newCatalog(env *framework.Env) catalog {
	c := catalog{env, registry.New(env.T)}
	// Dependencies have no owner. Delete dependents first, or they would reinstall them.
	env.T.Cleanup(func() {
		for packages := c.installed(); len(packages) > 0; packages = c.installed() {
			env.DeleteInstance(packages[0])
		}
	})
	return c
}

// installed lists the packages from the catalog, starting with Configurations.
func (c catalog) installed() []pkgv1.Package {
	var packages []pkgv1.Package
	for _, kind := range []*pkgv1.PackageKind{pkgv1.Configurations, pkgv1.Providers, pkgv1.Functions} {
		list := kind.NewPackageList()
		c.env.Must(c.env.Client.List(framework.CleanupContext(c.env.T), list))
		packages = append(packages, list.Packages()...)
	}
	return slices.DeleteFunc(packages, func(p pkgv1.Package) bool { return !strings.HasPrefix(p.CommonSpec().Package, c.ref("")) })
}

func (c catalog) ref(image string) string { return c.registry.Ref(c.env.Namespace + "/" + image) }

// push publishes the documents as an image such as "base:v1.0.0", and returns its digest.
func (c catalog) push(image string, documents ...any) string {
	digest, err := c.registry.Push(c.env.Namespace+"/"+image, registry.Package(documents...))
	c.env.Must(err)
	return digest
}

// publish pushes a package that has only dependencies.
func (c catalog) publish(kind *pkgv1.PackageKind, image string, dependencies ...any) string {
	return c.push(image, registry.Meta(kind.Name, map[string]any{"dependsOn": dependencies}))
}

func (c catalog) needs(kind *pkgv1.PackageKind, repository, constraint string) any {
	return map[string]any{"apiVersion": "pkg.crossplane.io/v1", "kind": kind.Name, "package": c.ref(repository), "version": constraint}
}

func (c catalog) install(kind *pkgv1.PackageKind, name, image string) pkgv1.Package {
	return installPackage(c.env, kind, c.env.Namespace+"-"+name, c.ref(image))
}

// waitImage waits until the package that is named after a repository specifies the image.
func (c catalog) waitImage(kind *pkgv1.PackageKind, repository, version string) pkgv1.Package {
	c.env.T.Helper()
	p := kind.NewPackage()
	p.SetName(c.env.Namespace + "-" + repository)
	c.env.Eventually(p.GetName(), c.env.HasField(p, c.ref(repository+version), "spec", "package"))
	c.env.Must(c.env.Client.Get(c.env.T.Context(), client.ObjectKeyFromObject(p), p))
	return p
}

func (c catalog) lock() *pkgv1beta1.Lock {
	lock := &pkgv1beta1.Lock{}
	c.env.Eventually("the Lock", framework.Succeeds(func() error {
		return c.env.Client.Get(c.env.T.Context(), client.ObjectKey{Name: pkgv1beta1.LockName}, lock)
	}))
	return lock
}

func (c catalog) entries(repository string) []pkgv1beta1.LockPackage {
	return slices.DeleteFunc(c.lock().Packages, func(e pkgv1beta1.LockPackage) bool { return e.Source != c.ref(repository) })
}

// waitProblem waits until the Lock reports a problem of the repository that starts with the text.
func (c catalog) waitProblem(repository, text string, words ...string) {
	c.env.T.Helper()
	c.env.WaitConditionMessage(c.lock(), "Resolved", append(words, c.ref(repository)+": "+text)...)
}

func TestMissingDependenciesAreInstalled(t *testing.T) {
	env := parallelEnv(t)
	c := newCatalog(env)
	for _, tag := range []string{"v1.2.0", "v1.10.0", "v1.11", "v1.12.0-rc.1", "v2.0.0", "latest"} {
		c.publish(pkgv1.Providers, "base:"+tag)
	}
	digest := c.publish(pkgv1.Functions, "fn:v1.0.0")
	c.publish(pkgv1.Configurations, "network:1.0.0", map[string]any{"provider": c.ref("base"), "version": "<v2"})
	c.publish(pkgv1.Configurations, "app:v1.0.0", c.needs(pkgv1.Configurations, "network", ">=v1"), c.needs(pkgv1.Functions, "fn", digest))

	root := c.install(pkgv1.Configurations, "app", "app:v1.0.0")
	revision := waitEstablished(env, root)
	if s := revision.CommonStatus(); s.FoundDependencies != 3 || s.InstalledDependencies != 3 || s.InvalidDependencies != 0 {
		t.Errorf("status = %+v, want 3 dependencies found and installed", s)
	}
	want := []pkgv1beta1.LockPackage{{
		Name: revision.GetName(), APIVersion: "pkg.crossplane.io/v1", Kind: "Configuration", Source: c.ref("app"), Version: "v1.0.0",
		Dependencies: []pkgv1beta1.Dependency{
			{APIVersion: "pkg.crossplane.io/v1", Kind: "Configuration", Package: c.ref("network"), Constraints: ">=v1"},
			{APIVersion: "pkg.crossplane.io/v1", Kind: "Function", Package: c.ref("fn"), Constraints: digest},
		},
	}}
	if diff := cmp.Diff(want, c.entries("app")); diff != "" {
		t.Errorf("Lock entries (-want +got):\n%s", diff)
	}
	c.waitImage(pkgv1.Functions, "fn", "@"+digest)
	base := c.waitImage(pkgv1.Providers, "base", ":v1.10.0")
	if owners := base.GetOwnerReferences(); len(owners) > 0 {
		t.Errorf("the dependency would be deleted with %v", owners)
	}

	env.DeleteInstance(base)
	waitEstablished(env, c.waitImage(pkgv1.Providers, "base", ":v1.10.0"))
	env.Delete(root)
	env.Eventually("the entry to be removed", func() (bool, string) { return len(c.entries("app")) == 0, "it exists" })
}

// unsupportedProvider returns the meta object of a Provider whose revision stays out of the Lock
// until ignoreVersionConstraint is applied to it.
func unsupportedProvider() any {
	return registry.Meta("Provider", map[string]any{"crossplane": map[string]any{"version": ">=v99"}})
}

func ignoreVersionConstraint(p pkgv1.Package) { p.CommonSpec().IgnoreCrossplaneConstraints = new(true) }

func TestDuplicatePackageAffectsOnlyItself(t *testing.T) {
	env := parallelEnv(t)
	c := newCatalog(env)
	crd := registry.CRD(env.Namespace+".example.org", "Bucket")
	c.push("base:v1.0.0", registry.Meta("Provider", nil), crd)
	c.push("base:v2.0.0", unsupportedProvider(), crd)
	c.publish(pkgv1.Providers, "other:v1.0.0")
	original := c.install(pkgv1.Providers, "original", "base:v1.0.0")
	installed := waitHealthy(env, original)

	duplicate := c.install(pkgv1.Providers, "duplicate", "base:v1.0.0")
	env.WaitConditionMessage(duplicate, "Healthy", "already installed", original.GetName())
	waitHealthy(env, c.install(pkgv1.Providers, "other", "other:v1.0.0"))
	waitHealthy(env, original)

	// The duplicate must not take the source while the original is between two revisions.
	setImage(env, original, c.ref("base:v2.0.0"))
	env.Eventually("the original to leave the Lock", func() (bool, string) { return len(c.entries("base")) == 0, fmt.Sprint(c.entries("base")) })
	late := c.install(pkgv1.Providers, "late", "base:v1.0.0")
	env.WaitConditionMessage(late, "Healthy", "already installed", original.GetName())
	env.Delete(late)

	// A second failed upgrade puts the revision that installed the CRD beyond the history limit.
	c.push("base:v3.0.0", unsupportedProvider(), crd)
	setImage(env, original, c.ref("base:v3.0.0"))
	currentRevision(env, original)
	env.Consistently("the installed revision is retained", time.Second, func() (bool, string) {
		revision := env.Get(installed)
		return revision.GetUID() != "" && revision.GetDeletionTimestamp() == nil, "it was pruned"
	})
	framework.Update(env, original, ignoreVersionConstraint)
	waitHealthy(env, original)
	env.Eventually("the replaced revision to be pruned", env.HasField(installed, nil, "metadata", "uid"))

	env.Delete(original)
	waitEstablished(env, duplicate)
}

func TestDependencyIsNotDuplicatedDuringItsUpgrade(t *testing.T) {
	env := parallelEnv(t)
	c := newCatalog(env)
	c.publish(pkgv1.Providers, "base:v1.0.0")
	c.push("base:v2.0.0", unsupportedProvider())
	base := c.install(pkgv1.Providers, "hand-named", "base:v1.0.0")
	packages := map[string]pkgv1.Package{"base": base}
	for _, name := range []string{"s3", "ec2"} {
		c.publish(pkgv1.Providers, name+":v1.0.0", c.needs(pkgv1.Providers, "base", "v1.0.0"))
		c.publish(pkgv1.Providers, name+":v2.0.0", c.needs(pkgv1.Providers, "base", "v2.0.0"))
		packages[name] = c.install(pkgv1.Providers, name, name+":v1.0.0")
		waitEstablished(env, packages[name])
	}
	for name, p := range packages {
		setImage(env, p, c.ref(name+":v2.0.0"))
	}
	c.waitProblem("base", "waiting for Provider", base.GetName(), c.ref("base")+" (v2.0.0)")
	framework.Update(env, base, ignoreVersionConstraint)
	for _, p := range packages {
		waitEstablished(env, p)
	}
	if got := len(c.installed()); got != 3 {
		t.Errorf("%d packages are installed, want 3", got)
	}
}

func TestDependencyWithTagAndDigestSatisfiesBoth(t *testing.T) {
	env := parallelEnv(t)
	c := newCatalog(env)
	digest := c.publish(pkgv1.Providers, "base:v2.5.0")
	c.push("base:v2.5.0", unsupportedProvider()) // pulling the moved tag would fail
	c.publish(pkgv1.Configurations, "range:v1.0.0", c.needs(pkgv1.Providers, "base", ">=v2.0.0"))
	c.publish(pkgv1.Configurations, "pin:v1.0.0", c.needs(pkgv1.Providers, "base", digest))

	waitEstablished(env, c.install(pkgv1.Providers, "hand-named", "base:v2.5.0@"+digest))
	waitHealthy(env, c.install(pkgv1.Configurations, "range", "range:v1.0.0"))
	waitHealthy(env, c.install(pkgv1.Configurations, "pin", "pin:v1.0.0"))
	if entries := c.entries("base"); len(entries) != 1 || entries[0].Version != "v2.5.0" || len(c.installed()) != 3 {
		t.Errorf("entries = %+v with %d packages, want one at v2.5.0 and 3 packages", entries, len(c.installed()))
	}
}

func TestUnresolvableDependenciesDoNotBlockOthers(t *testing.T) {
	env := parallelEnv(t)
	hanging, c := newCatalog(env), newCatalog(env)
	hanging.registry.SetFault(registry.Hang)
	crd := registry.CRD(env.Namespace+".example.org", "Bucket")
	c.push("x:v1.0.0", registry.Meta("Provider", map[string]any{"dependsOn": []any{c.needs(pkgv1.Providers, "y", "*")}}), crd)
	c.publish(pkgv1.Providers, "y:v1.0.0", c.needs(pkgv1.Providers, "x", "*"))
	c.publish(pkgv1.Providers, "y:v2.0.0")
	y := c.install(pkgv1.Providers, "y", "y:v1.0.0")
	x := c.waitImage(pkgv1.Providers, "x", ":v1.0.0")
	for _, p := range []pkgv1.Package{x, y} {
		env.WaitConditionMessage(p, "Healthy", "cycle", c.ref("x"), c.ref("y"))
	}
	env.WaitConditionMessage(c.lock(), "Resolved", "dependency cycle: "+c.ref("x"))

	for _, image := range []string{"old:v1.0.0", "stuck:v1.0.0", "base:v1.0.0"} {
		c.publish(pkgv1.Configurations, image)
	}
	c.publish(pkgv1.Configurations, "broken:v1.0.0",
		hanging.needs(pkgv1.Providers, "slow", "*"), c.needs(pkgv1.Configurations, "old", ">=v2"), c.needs(pkgv1.Configurations, "stuck", "*"))
	c.install(pkgv1.Configurations, "stuck", "broken:v1.0.0") // takes the name of its dependency
	c.waitProblem("old", "no tag", c.ref("broken:v1.0.0 -> ")+c.ref("old (>=v2)"))
	c.waitProblem("stuck", "Configuration", "already exists with another source")
	env.Eventually("a request to hang", func() (bool, string) { return hanging.registry.Requests() > 0, "no request" })

	c.publish(pkgv1.Configurations, "app:v1.0.0", c.needs(pkgv1.Configurations, "base", "*"))
	waitHealthy(env, c.install(pkgv1.Configurations, "app", "app:v1.0.0"))
	if env.Get(mrdNamed(crd.Name)).GetUID() != "" {
		t.Error("a package in a cycle established its objects")
	}
	setImage(env, y, c.ref("y:v2.0.0"))
	waitEstablished(env, x)
}

func TestDependencyVersionChangesAreOptIn(t *testing.T) {
	env := serialEnv(t)
	c := newCatalog(env)
	operator := startOperator(env)
	restartWithUpgrades := func(downgrades bool) {
		operator.Stop()
		operator = startOperator(env, func(o *app.Options, _ *rest.Config) {
			o.Packages.DependencyUpgrades, o.Packages.DependencyDowngrades = true, downgrades
		})
	}
	for _, tag := range []string{"v1.0.0", "v1.1.0", "v2.0.0", "v2.1.0"} {
		c.publish(pkgv1.Configurations, "base:"+tag)
	}
	c.publish(pkgv1.Configurations, "new:v1.0.0", c.needs(pkgv1.Configurations, "base", ">=v2"))
	c.publish(pkgv1.Configurations, "old:v1.0.0", c.needs(pkgv1.Configurations, "base", "<v2"))
	base := c.install(pkgv1.Configurations, "base", "base:v1.0.0")
	newer := c.install(pkgv1.Configurations, "new", "new:v1.0.0")
	c.waitProblem("base", c.ref("base:v1.0.0 is incompatible"))
	env.Eventually("an invalid dependency", env.HasField(currentRevision(env, newer), 1, "status", "invalidDependencies"))

	restartWithUpgrades(false)
	waitHealthy(env, newer)
	c.waitImage(pkgv1.Configurations, "base", ":v2.0.0")
	older := c.install(pkgv1.Configurations, "old", "old:v1.0.0")
	c.waitProblem("base", "no tag", c.ref("new:v1.0.0 -> ")+c.ref("base (>=v2)"), c.ref("old:v1.0.0 -> ")+c.ref("base (<v2)"))
	env.Delete(newer)
	c.waitProblem("base", "it needs a downgrade")

	restartWithUpgrades(true)
	waitHealthy(env, older)
	c.waitImage(pkgv1.Configurations, "base", ":v1.1.0")
	env.WaitCondition(c.lock(), "Resolved", "True", "DependencyResolutionSucceeded")
	env.Eventually("the finalizer", env.HasField(c.lock(), []string{pkgv1beta1.FinalizerLock}, "metadata", "finalizers"))

	env.Delete(older)
	env.Delete(base)
	env.Eventually("an empty Lock", func() (bool, string) {
		lock := c.lock()
		return len(lock.Packages)+len(lock.Finalizers)+len(lock.Status.Conditions) == 0, fmt.Sprintf("%+v", lock)
	})
}

func TestLegacyLockEntriesAreResolvedAndOrphansRemoved(t *testing.T) {
	env := parallelEnv(t)
	c := newCatalog(env)
	c.publish(pkgv1.Configurations, "base:v1.0.0")
	// Pausing keeps the revision controller from rewriting the entry.
	paused := metav1.ObjectMeta{Name: env.Namespace + "-legacy", Annotations: map[string]string{"crossplane.io/paused": "true"}}
	p, revision := &pkgv1.Configuration{ObjectMeta: paused}, &pkgv1.ConfigurationRevision{ObjectMeta: paused}
	p.Spec.Package = c.ref("legacy:v1.0.0")
	revision.Spec.Image, revision.Spec.DesiredState = p.Spec.Package, pkgv1.RevisionActive
	env.Create(p)
	env.Create(revision)
	framework.Update(env, c.lock(), func(lock *pkgv1beta1.Lock) {
		for _, name := range []string{"legacy", "orphan"} {
			lock.Packages = append(lock.Packages, pkgv1beta1.LockPackage{
				Name: env.Namespace + "-" + name, Type: "Configuration", Source: c.ref(name), Version: "v1.0.0",
				Dependencies: []pkgv1beta1.Dependency{{Type: "Configuration", Package: c.ref("base"), Constraints: "*"}},
			})
		}
	})
	c.waitImage(pkgv1.Configurations, "base", ":v1.0.0")
	env.Eventually("only the orphan to be removed", func() (bool, string) {
		return len(c.entries("orphan")) == 0 && len(c.entries("legacy")) == 1, fmt.Sprint(c.lock().Packages)
	})
}
