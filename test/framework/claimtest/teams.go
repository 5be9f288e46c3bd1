// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package claimtest

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// Teams creates claims of framework.TeamKind, which select the test's Composition by label.
type Teams struct{ Env }

// NewTeams starts a parallel test with a Composition that runs Compose.
func NewTeams(t *testing.T) Teams {
	t.Helper()
	env := Teams{Env{Env: framework.Parallel(t), Kind: framework.TeamKind, XRKind: framework.XTeamKind}}
	env.ServeFunction("database", Compose)
	env.Function = env.FunctionName("database")
	composition := Composition(env.Namespace, env.XRKind, env.Function)
	composition.Labels = map[string]string{"test": env.Namespace}
	env.Create(composition)
	env.Defaults = map[string]any{"compositionSelector": map[string]any{"matchLabels": map[string]any{"test": env.Namespace}}}
	env.cleanUpXRs()
	return env
}

// Neighbor returns an environment for another tenant's namespace, with the same Composition.
func (env Teams) Neighbor() Teams {
	env.T.Helper()
	env.Env.Env = framework.New(env.T)
	env.cleanUpXRs()
	return env
}

// cleanUpXRs deletes the XRs that outlive their claims when the test ends.
func (env Teams) cleanUpXRs() {
	env.T.Cleanup(func() {
		env.Must(env.Client.DeleteAllOf(framework.CleanupContext(env.T), env.NewXR(nil), client.MatchingLabels{v1.LabelClaimNamespace: env.Namespace}))
	})
}

// Group returns the API group of the test's own XRDs.
func (env Teams) Group() string { return env.Namespace + ".example.org" }

// ExpectNoLoop checks that the objects are at rest after a few writes. Settle alone would also
// accept a loop that is throttled.
func ExpectNoLoop(env Teams, objects ...*unstructured.Unstructured) {
	env.T.Helper()
	env.Settle()
	for _, obj := range objects {
		if live := env.Get(obj); live.GetGeneration() > 8 || env.Condition(obj, "Responsive")["status"] == "False" {
			env.T.Errorf("%s %s is in a loop: %v", obj.GetKind(), obj.GetName(), live.Object)
		}
	}
}
