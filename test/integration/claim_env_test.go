// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration || sim

package integration

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
)

const claimHoldFinalizer = "example.org/hold"

// claimEnv creates claims of framework.TeamKind, which select the test's Composition by label.
type claimEnv struct{ claimtest.Env }

func newClaimEnv(t *testing.T) claimEnv {
	t.Helper()
	env := claimEnv{claimtest.Env{Env: framework.Parallel(t), Kind: framework.TeamKind, XRKind: framework.XTeamKind}}
	env.ServeFunction("database", claimtest.Compose)
	env.Function = env.FunctionName("database")
	composition := claimtest.Composition(env.Namespace, env.XRKind, env.Function)
	composition.Labels = map[string]string{"test": env.Namespace}
	env.Create(composition)
	env.Defaults = map[string]any{"compositionSelector": map[string]any{"matchLabels": map[string]any{"test": env.Namespace}}}
	env.cleanUpXRs()
	return env
}

// neighbor returns an environment for another tenant's namespace, with the same Composition.
func (env claimEnv) neighbor() claimEnv {
	env.T.Helper()
	env.Env.Env = framework.New(env.T)
	env.cleanUpXRs()
	return env
}

// cleanUpXRs deletes the XRs that outlive their claims when the test ends.
func (env claimEnv) cleanUpXRs() {
	env.T.Cleanup(func() {
		env.Must(env.Client.DeleteAllOf(framework.CleanupContext(env.T), env.NewXR(nil), client.MatchingLabels{v1.LabelClaimNamespace: env.Namespace}))
	})
}

// group returns the API group of the test's own XRDs.
func (env claimEnv) group() string { return env.Namespace + ".example.org" }
