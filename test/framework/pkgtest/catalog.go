// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pkgtest

import (
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// Catalog publishes packages under an organization that is unique to the test.
type Catalog struct {
	env      *framework.Env
	Registry *registry.Registry
}

// NewCatalog starts a registry. All packages from it are deleted when the test ends.
func NewCatalog(env *framework.Env) Catalog {
	c := Catalog{env, registry.New(env.T)}
	// Dependencies have no owner. Delete dependents first, or they would reinstall them.
	env.T.Cleanup(func() {
		for packages := c.Installed(); len(packages) > 0; packages = c.Installed() {
			env.DeleteInstance(packages[0])
		}
	})
	return c
}

// Installed lists the packages from the catalog, starting with Configurations.
func (c Catalog) Installed() []pkgv1.Package {
	var packages []pkgv1.Package
	for _, kind := range []*pkgv1.PackageKind{pkgv1.Configurations, pkgv1.Providers, pkgv1.Functions} {
		list := kind.NewPackageList()
		c.env.Must(c.env.Client.List(framework.CleanupContext(c.env.T), list))
		packages = append(packages, list.Packages()...)
	}
	return slices.DeleteFunc(packages, func(p pkgv1.Package) bool { return !strings.HasPrefix(p.CommonSpec().Package, c.Ref("")) })
}

// Ref returns the full reference of an image such as "base:v1.0.0".
func (c Catalog) Ref(image string) string { return c.Registry.Ref(c.env.Namespace + "/" + image) }

// Push publishes the documents as an image such as "base:v1.0.0", and returns its digest.
func (c Catalog) Push(image string, documents ...any) string {
	digest, err := c.Registry.Push(c.env.Namespace+"/"+image, registry.Package(documents...))
	c.env.Must(err)
	return digest
}

// Publish pushes a package that has only dependencies.
func (c Catalog) Publish(kind *pkgv1.PackageKind, image string, dependencies ...any) string {
	return c.Push(image, registry.Meta(kind.Name, map[string]any{"dependsOn": dependencies}))
}

// Needs returns a dependency on a repository of the catalog.
func (c Catalog) Needs(kind *pkgv1.PackageKind, repository, constraint string) any {
	return map[string]any{"apiVersion": "pkg.crossplane.io/v1", "kind": kind.Name, "package": c.Ref(repository), "version": constraint}
}

// Install creates a package whose name starts with the test's namespace.
func (c Catalog) Install(kind *pkgv1.PackageKind, name, image string) pkgv1.Package {
	return Install(c.env, kind, c.env.Namespace+"-"+name, c.Ref(image))
}

// WaitImage waits until the package that is named after a repository specifies the image.
func (c Catalog) WaitImage(kind *pkgv1.PackageKind, repository, version string) pkgv1.Package {
	c.env.T.Helper()
	p := kind.NewPackage()
	p.SetName(c.env.Namespace + "-" + repository)
	c.env.Eventually(p.GetName(), c.env.HasField(p, c.Ref(repository+version), "spec", "package"))
	c.env.Must(c.env.Client.Get(c.env.T.Context(), client.ObjectKeyFromObject(p), p))
	return p
}

// Lock reads the Lock.
func (c Catalog) Lock() *pkgv1beta1.Lock {
	lock := &pkgv1beta1.Lock{}
	c.env.Eventually("the Lock", framework.Succeeds(func() error {
		return c.env.Client.Get(c.env.T.Context(), client.ObjectKey{Name: pkgv1beta1.LockName}, lock)
	}))
	return lock
}

// Entries returns the Lock's entries for a repository.
func (c Catalog) Entries(repository string) []pkgv1beta1.LockPackage {
	return slices.DeleteFunc(c.Lock().Packages, func(e pkgv1beta1.LockPackage) bool { return e.Source != c.Ref(repository) })
}

// WaitProblem waits until the Lock reports a problem of the repository that starts with the text.
func (c Catalog) WaitProblem(repository, text string, words ...string) {
	c.env.T.Helper()
	c.env.WaitConditionMessage(c.Lock(), "Resolved", append(words, c.Ref(repository)+": "+text)...)
}
