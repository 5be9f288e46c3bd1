// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package packages

import (
	"fmt"
	"testing"

	"k8s.io/client-go/rest"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	pkgv1beta1 "github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
)

func TestDependencyVersionChangesAreOptIn(t *testing.T) {
	env := framework.New(t)
	c := pkgtest.NewCatalog(env)
	operator := startOperator(env)
	restartWithUpgrades := func(downgrades bool) {
		operator.Stop()
		operator = startOperator(env, func(o *app.Options, _ *rest.Config) {
			o.Packages.DependencyUpgrades, o.Packages.DependencyDowngrades = true, downgrades
		})
	}
	for _, tag := range []string{"v1.0.0", "v1.1.0", "v2.0.0", "v2.1.0"} {
		c.Publish(pkgv1.Configurations, "base:"+tag)
	}
	c.Publish(pkgv1.Configurations, "new:v1.0.0", c.Needs(pkgv1.Configurations, "base", ">=v2"))
	c.Publish(pkgv1.Configurations, "old:v1.0.0", c.Needs(pkgv1.Configurations, "base", "<v2"))
	base := c.Install(pkgv1.Configurations, "base", "base:v1.0.0")
	newer := c.Install(pkgv1.Configurations, "new", "new:v1.0.0")
	c.WaitProblem("base", c.Ref("base:v1.0.0 is incompatible"))
	env.Eventually("an invalid dependency", env.HasField(pkgtest.CurrentRevision(env, newer), 1, "status", "invalidDependencies"))

	restartWithUpgrades(false)
	pkgtest.WaitHealthy(env, newer)
	c.WaitImage(pkgv1.Configurations, "base", ":v2.0.0")
	older := c.Install(pkgv1.Configurations, "old", "old:v1.0.0")
	c.WaitProblem("base", "no tag", c.Ref("new:v1.0.0 -> ")+c.Ref("base (>=v2)"), c.Ref("old:v1.0.0 -> ")+c.Ref("base (<v2)"))
	env.Delete(newer)
	c.WaitProblem("base", "it needs a downgrade")

	restartWithUpgrades(true)
	pkgtest.WaitHealthy(env, older)
	c.WaitImage(pkgv1.Configurations, "base", ":v1.1.0")
	env.WaitCondition(c.Lock(), "Resolved", "True", "DependencyResolutionSucceeded")
	env.Eventually("the finalizer", env.HasField(c.Lock(), []string{pkgv1beta1.FinalizerLock}, "metadata", "finalizers"))

	env.Delete(older)
	env.Delete(base)
	env.Eventually("an empty Lock", func() (bool, string) {
		lock := c.Lock()
		return len(lock.Packages)+len(lock.Finalizers)+len(lock.Status.Conditions) == 0, fmt.Sprintf("%+v", lock)
	})
}
