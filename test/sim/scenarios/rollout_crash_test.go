// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// newGovernedFleet creates healthy Apps with a policy.
func newGovernedFleet(t *testing.T, count int, policy string) *rollouttest.Env {
	t.Helper()
	env := rollouttest.New(framework.New(t))
	env.Define(framework.AppKind, env.Step("size: s"))
	env.Govern(policy)
	env.CreateFleet(framework.AppKind, count)
	env.Eventually("the policy to count the XRs", env.HasField(env.Policy, count, "status", "updated"))
	return env
}

// publishWithCrashes changes the function's input, and crashes the operator after each write until the
// new rollout has reached the phase. It calls check after each crash, and returns the policy as the
// last crash left it.
func publishWithCrashes(env *rollouttest.Env, input string, phase v1alpha1.RolloutPhase, check func()) (last *v1alpha1.RolloutPolicy) {
	env.T.Helper()
	previous := env.Current().Status.ID
	env.CrashAfterEachWrite(func() { env.SetStep(env.Step(input)) }, func() (bool, string) {
		check()
		last = env.Current()
		return last.Status.ID != previous && last.Status.Phase == phase, fmt.Sprintf("%+v", last.Status)
	})
	return last
}

func changedGadgets(env *rollouttest.Env) (n int) {
	for _, gadget := range env.List(framework.GadgetKind) {
		if gadget.GetGeneration() > 1 {
			n++
		}
	}
	return n
}

// expectPolicyUnchanged checks that the operator, which has just started, comes to rest without a
// write to the policy.
func expectPolicyUnchanged(env *rollouttest.Env, before *v1alpha1.RolloutPolicy) {
	env.T.Helper()
	env.ExpectRest()
	if after := env.Current(); after.ResourceVersion != before.ResourceVersion {
		env.T.Errorf("a restart changed the status from\n%+v to\n%+v", before.Status, after.Status)
	}
}

func TestRolloutOfABadRevisionChangesOneXRDespiteCrashes(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := newGovernedFleet(t, 20, "maxInFlight: 10, steps: [{count: 1}]")
		expectPolicyUnchanged(env, publishWithCrashes(env, "size: rejected", v1alpha1.RolloutHalted, func() {}))
		expectOne := func() {
			t.Helper()
			if s, changed := env.Wait(v1alpha1.ReasonTooManyFailures, "db-0"), changedGadgets(env); s.Updated != 1 || changed != 1 {
				t.Errorf("%d XRs and %d Gadgets have changed, want one of each", s.Updated, changed)
			}
		}
		expectOne()

		t.Log("The same holds for an operator that keeps running.")
		env.Publish("size: s")
		env.Wait(v1alpha1.ReasonRolloutComplete)
		env.WaitCondition(env.Object(framework.AppKind, "db-0"), "Healthy", "True", "ResourcesHealthy")
		expectWrites := env.RecordWrites()
		env.Publish("size: rejected-again")
		expectOne()
		expectWrites("db-0")
	})
}

func TestRolloutCompletesDespiteCrashes(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := newGovernedFleet(t, 2, "maxInFlight: 2, steps: [{count: 1, soak: 1s}]")
		complete := publishWithCrashes(env, "size: m", v1alpha1.RolloutComplete, func() {
			if step, changed := env.Current().Status.Step, changedGadgets(env); changed > step {
				t.Errorf("%d Gadgets have changed in step %d", changed, step)
			}
		})
		env.WaitSizes("m,m")
		expectPolicyUnchanged(env, complete)

		t.Log("A halt survives the loss of the previews that caused it.")
		env.Publish("fatal: true")
		env.Wait(v1alpha1.ReasonTooManyFailures)
		var halted *v1alpha1.RolloutPolicy
		env.Cluster.Operator.RestartAfter(func() { halted = env.Current() })
		expectPolicyUnchanged(env, halted)

		t.Log("Only a change to a function of the Composition repeats the previews.")
		calls := env.Server.TotalCalls()
		env.ServeFunction("unrelated", scenario.ComposeNothing)
		env.ExpectRest()
		if more := env.Server.TotalCalls() - calls; more != 0 {
			t.Errorf("an unrelated function caused %d calls", more)
		}
		var revisions pkgv1.FunctionRevisionList
		env.Must(env.Client.List(t.Context(), &revisions, client.MatchingLabels{pkgv1.LabelParentPackage: env.Step("").FunctionRef.Name}))
		env.MergePatch(&revisions.Items[0], `{"metadata": {"annotations": {"example.org/changed": "true"}}}`)
		env.Eventually("another preview", func() (bool, string) { return env.Server.TotalCalls() > calls, "no call" })
	})
}
