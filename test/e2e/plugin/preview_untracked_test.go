// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package plugin

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	queryclient "github.com/crosswatch-io/crosswatch/internal/query/client"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// This test is not parallel, because it restarts the operator.
func TestPreviewWarnsOnlyOfXRsThatCouldBeAffected(t *testing.T) {
	env, other := newPreviewEnv(t, "PausedFleet"), framework.New(t)
	expect := func(name string, request v1alpha1.DiffRequest, wantWarning bool) {
		t.Helper()
		env.Eventually(fmt.Sprintf("%s: warning=%t", name, wantWarning), func() (bool, string) {
			page, err := queryclient.Do[v1alpha1.DiffResponse](t.Context(), env.queries, v1alpha1.Diffs, request)
			env.Must(err)
			text := strings.Join(page.Warnings, "\n")
			if wantWarning {
				return strings.HasSuffix(text, ": PausedFleet/paused ("+env.Namespace+")"), text
			}
			return !page.Partial && !strings.Contains(text, "paused or failing"), text
		})
	}
	site, foreign := env.site("east", "blue", nil), env.site("west", "blue", nil)
	foreign.SetNamespace(other.Namespace)
	relabel := func(obj *unstructured.Unstructured) v1alpha1.DiffRequest {
		obj = obj.DeepCopy()
		obj.SetLabels(map[string]string{"team": "green"})
		return proposeApply(obj)
	}
	paused, unstarted := env.xr("paused", blueTeam(0)), env.xr("unstarted", blueTeam(0))
	failing := env.xr("failing", map[string]any{"crossplane": map[string]any{"compositionRef": map[string]any{"name": "missing"}}})
	env.apply(site, foreign, paused, failing)
	env.WaitReady(paused.DeepCopy())
	env.expect(proposeDelete(site), "removed east")
	defer env.apply(paused.DeepCopy(), unstarted.DeepCopy()) // A paused XR cannot be deleted.
	for _, xr := range []*unstructured.Unstructured{paused, unstarted} {
		xr.SetAnnotations(map[string]string{v1.AnnotationPaused: "true"})
		env.apply(xr)
		env.WaitCondition(xr, "Synced", "False", "ReconcilePaused")
	}
	env.WaitCondition(failing, "Synced", "False", "ReconcileError")
	expect("before the restart", relabel(site), false)

	sharedOperator.Stop()
	env.Must(startSharedOperator(t.Context(), env.Cluster))
	newXR := proposeApply(env.xr("new", blueTeam(0)))
	expect("own namespace", relabel(site), true)
	expect("any kind", newXR, true)
	expect("other namespace", relabel(foreign), false)
	expect("deletion in another namespace", proposeDelete(foreign), true)
	expect("already in the result", proposeApply(env.composition("teal"), env.site("east", "green", nil)), false)

	// This XR shows that the pipeline requires only ConfigMaps of the XR's namespace.
	env.WaitReady(env.CreateXR(env.kind, "running", map[string]any{"team": "red"}))
	expect("kind that is not required", newXR, false)
	expect("namespace that is not required", proposeDelete(foreign), false)
	expect("required kind", relabel(site), true)

	// A paused XR tracks the resources that may be protected, so the result has it instead of the warning.
	composed := proposeDelete(&env.list(framework.GadgetKind)[0])
	expect("composed resource", composed, false)
	page, err := queryclient.Do[v1alpha1.DiffResponse](t.Context(), env.queries, v1alpha1.Diffs, composed)
	env.Must(err)
	if len(page.XRs) != 1 || page.XRs[0].XR.Name != paused.GetName() {
		t.Errorf("got the XRs %v, want the paused one", page.XRs)
	}
}
