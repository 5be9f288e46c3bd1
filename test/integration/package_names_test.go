// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// waitDependency returns the only package of the repository.
func waitDependency(env *framework.Env, c pkgtest.Catalog, repository string) pkgv1.Package {
	env.T.Helper()
	var found []pkgv1.Package
	env.Eventually("one package of "+repository, func() (bool, string) {
		found = slices.DeleteFunc(c.Installed(), func(p pkgv1.Package) bool { return !strings.HasPrefix(p.CommonSpec().Package, c.Ref(repository+":")) })
		return len(found) == 1, fmt.Sprint(found)
	})
	return found[0]
}

func TestFunctionsWithCollidingNamesAreAllCallable(t *testing.T) {
	env := framework.Parallel(t)
	c := pkgtest.NewCatalog(env)
	long := strings.Repeat("x", 63)
	// The images are identical, so the third package competes for the name of a revision.
	repositories := []string{long + "a", long + "b", long[:45]}
	var dependencies []any
	for _, repository := range repositories {
		c.Publish(pkgv1.Functions, repository+":v1.0.0")
		dependencies = append(dependencies, c.Needs(pkgv1.Functions, repository, "*"))
	}
	c.Publish(pkgv1.Configurations, "app:v1.0.0", dependencies...)
	pkgtest.WaitHealthy(env, c.Install(pkgv1.Configurations, "app", "app:v1.0.0"))

	servers := map[string]*functions.Server{}
	var steps []v1.PipelineStep
	for _, repository := range repositories {
		name := waitDependency(env, c, repository).GetName()
		servers[name] = env.ServeInstalledFunction(name, func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) { return respond.To(req), nil })
		steps = append(steps, framework.Step(name, nil))
	}
	for _, name := range []string{(env.Namespace + "-" + long)[:63], env.Namespace + "-" + long[:45]} {
		if servers[name] == nil {
			t.Errorf("no Function has Crossplane's name %s", name)
		}
	}
	env.CreateComposition(framework.AppKind, steps...)
	env.WaitReady(env.CreateXR(framework.AppKind, "app", nil))
	for name, server := range servers {
		if server.TotalCalls() == 0 {
			t.Errorf("Function %s was not called", name)
		}
	}
}

func TestProvidersWithCollidingNamesLeaveTheNameToAFunction(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	c := pkgtest.NewCatalog(env)
	dotted, nested := registry.CRD(pkgtest.Group(env), "Dotted"), registry.CRD(pkgtest.Group(env), "Nested")
	c.Push("a.b:v1.0.0", registry.Meta("Provider", nil), dotted)
	c.Push("a/b:v1.0.0", registry.Meta("Provider", nil), nested)
	c.Publish(pkgv1.Functions, "a-b:v1.0.0")
	c.Publish(pkgv1.Configurations, "app:v1.0.0",
		c.Needs(pkgv1.Providers, "a.b", "*"), c.Needs(pkgv1.Providers, "a/b", "*"), c.Needs(pkgv1.Functions, "a-b", "*"))
	pkgtest.WaitHealthy(env, c.Install(pkgv1.Configurations, "app", "app:v1.0.0"))

	pkgtest.WaitHealthy(env, c.WaitImage(pkgv1.Functions, "a-b", ":v1.0.0"))
	for _, repository := range []string{"a.b", "a/b"} {
		p := waitDependency(env, c, repository)
		pkgtest.WaitEvent(env, p, "Warning", "ResolveDependencies", p.GetName())
		revision := pkgtest.WaitHealthy(env, p)
		env.Eventually("access to Dotted", pkgtest.ProviderAccessIs(env, repository == "a.b", revision, "list", dotted.Name))
		env.Eventually("access to Nested", pkgtest.ProviderAccessIs(env, repository == "a/b", revision, "list", nested.Name))
	}
}

func TestDependencyIsNotInstalledBesideItsCopyFromAnotherRegistry(t *testing.T) {
	env := framework.Parallel(t)
	mirror, c := pkgtest.NewCatalog(env), pkgtest.NewCatalog(env)
	c.Publish(pkgv1.Providers, "base:v1.0.0")
	mirror.Publish(pkgv1.Providers, "base:v1.0.0")
	original := mirror.Install(pkgv1.Providers, "base", "base:v1.0.0")
	pkgtest.WaitHealthy(env, original)

	c.Publish(pkgv1.Configurations, "app:v1.0.0", c.Needs(pkgv1.Providers, "base", "*"))
	app := c.Install(pkgv1.Configurations, "app", "app:v1.0.0")
	c.WaitProblem("base", "Provider", "already exists with another source")
	pkgtest.SetImage(env, original, c.Ref("base:v1.0.0"))
	pkgtest.WaitHealthy(env, app)
}
