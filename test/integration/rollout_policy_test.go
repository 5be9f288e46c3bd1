// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"testing"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

func TestRolloutGovernsTheUpgradeOfAConfiguration(t *testing.T) {
	env := rollouttest.New(framework.Parallel(t))
	publisher := pkgtest.NewPublisher(env.Env)
	push := func(size string) string {
		env.Composition = installation.Composition(framework.AppKind, env.Step("size: "+size))
		env.Composition.Name, env.Composition.APIVersion, env.Composition.Kind = env.Namespace, "apiextensions.crossplane.io/v1", v1.KindComposition
		rollouttest.ShortenGracePeriod(env.Composition)
		return publisher.Push(pkgv1.Configurations, "platform:"+size, env.Composition)
	}
	// The policy precedes its Composition, as it can when both are applied from Git.
	env.Create(rollouttest.Policy(env.Env, env.Namespace, env.Namespace, rollouttest.OneCanary))
	env.Wait(v1alpha1.ReasonCompositionNotFound)
	configuration := pkgtest.Install(env.Env, pkgv1.Configurations, env.Namespace, push("s"))
	env.CreateXRs(framework.AppKind, "db", 2, func(int) map[string]any { return framework.ComposedBy(env.Namespace) }).WaitReady()
	env.WaitCondition(env.Object(framework.GadgetKind, "db-0"), "Synced", "True", "ReconcileSuccess")
	expectWrites := env.RecordWrites()

	pkgtest.SetImage(env.Env, configuration, push("rejected"))
	env.Wait(v1alpha1.ReasonTooManyFailures)
	expectWrites("db-0")
	pkgtest.SetImage(env.Env, configuration, push("m"))
	env.Wait(v1alpha1.ReasonRolloutComplete)
	env.WaitSizes("m,m")
}
