// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package composite

import (
	"errors"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

// newStoppedRollout creates a healthy fleet with a policy, and stops the operator.
func newStoppedRollout(t *testing.T, count int, policy string) *rollouttest.Env {
	t.Helper()
	base := framework.New(t)
	operator := base.StartOperator(framework.ExactCounts)
	env, kind := rollouttest.New(base), base.SharedKind(framework.Sample)
	env.Define(kind, env.Step("size: s"))
	env.Govern(policy)
	env.CreateFleet(kind, count)
	env.Eventually("the policy to count the XRs", env.HasField(env.Policy, count, "status", "updated"))
	operator.Stop()
	return env
}

// killAfterOneWrite runs an operator until it has made one write to an object of the test whose path
// matches the regular expression.
func killAfterOneWrite(env *framework.Env, paths string, describe func() string, options ...framework.OperatorOption) {
	env.T.Helper()
	var sent, stored atomic.Bool
	operator := env.StartOperator(append(options, framework.ExactCounts, func(_ *app.Options, cfg *rest.Config) {
		cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
			return framework.RoundTripperFunc(func(r *http.Request) (*http.Response, error) {
				path := r.URL.Path
				isOurs := regexp.MustCompile(paths).MatchString(path) && strings.Contains(path, env.Namespace)
				if r.Method == http.MethodGet || r.URL.Query().Has("dryRun") || !isOurs {
					return next.RoundTrip(r)
				}
				if !sent.Swap(true) {
					defer stored.Store(true)
					if response, err := next.RoundTrip(r); err == nil {
						env.T.Logf("a kill follows %s %s: %s", r.Method, path, response.Status)
						_ = response.Body.Close()
					}
				}
				return nil, errors.New("the operator was killed")
			})
		})
	})...)
	env.Eventually("a write", func() (bool, string) { return stored.Load(), describe() })
	operator.Stop()
}

// killAtEachWrite starts operators until a new rollout has reached the phase. Each makes one write to
// the policy, an XR or a composed resource, and does not receive the response.
func killAtEachWrite(env *rollouttest.Env, phase v1alpha1.RolloutPhase, check func()) {
	env.T.Helper()
	previous := env.Current().Status.ID
	for kills := 1; ; kills++ {
		killAfterOneWrite(env.Env, "crosswatch.io/", func() string { return env.Current().Status.GetCondition(v1alpha1.TypeRolledOut).Message })
		check()
		if s := env.Current().Status; s.ID != previous && s.Phase == phase {
			return
		}
		if kills == 40 {
			env.T.Fatalf("the rollout makes no progress: %+v", env.Current().Status)
		}
	}
}

func changedGadgets(env *rollouttest.Env) (n int) {
	for _, gadget := range env.List(framework.GadgetKind) {
		if gadget.GetGeneration() > 1 {
			n++
		}
	}
	return n
}

// expectQuietRestart starts an operator, and checks that it does not write to the policy.
func expectQuietRestart(env *rollouttest.Env) {
	env.T.Helper()
	before := env.Current()
	env.StartOperator(framework.ExactCounts)
	env.Eventually("a reconcile of the policy", func() (bool, string) {
		return framework.Metric(env.T, "crosswatch_rollout_phase", map[string]string{"policy": before.Name}) == 1, "no metric"
	})
	env.ExpectRest()
	if after := env.Current(); after.ResourceVersion != before.ResourceVersion {
		env.T.Errorf("a restart changed the status from\n%+v to\n%+v", before.Status, after.Status)
	}
}

func TestRolloutOfABadRevisionChangesOneXRDespiteKills(t *testing.T) {
	env := newStoppedRollout(t, 20, "maxInFlight: 10, steps: [{count: 1}]")
	env.SetStep(env.Step("size: rejected"))
	killAtEachWrite(env, v1alpha1.RolloutHalted, func() {})
	expectQuietRestart(env)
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
	env.WaitCondition(env.Object(env.SharedKind(framework.Sample), "db-0"), "Healthy", "True", "ResourcesHealthy")
	expectWrites := env.RecordWrites()
	env.Publish("size: rejected-again")
	expectOne()
	expectWrites("db-0")
}

func TestRolloutCompletesDespiteKills(t *testing.T) {
	env := newStoppedRollout(t, 2, "maxInFlight: 2, steps: [{count: 1, soak: 1s}]")
	env.SetStep(env.Step("size: m"))
	killAtEachWrite(env, v1alpha1.RolloutComplete, func() {
		if step, changed := env.Current().Status.Step, changedGadgets(env); changed > step {
			t.Errorf("%d Gadgets have changed in step %d", changed, step)
		}
	})
	env.WaitSizes("m,m")
	expectQuietRestart(env)

	t.Log("A halt survives the loss of the previews that caused it.")
	env.Publish("fatal: true")
	env.Wait(v1alpha1.ReasonTooManyFailures)
	env.Operators[len(env.Operators)-1].Stop()
	expectQuietRestart(env)

	t.Log("Only a change to a function of the Composition repeats the previews.")
	calls := env.Server.TotalCalls()
	env.RegisterFunction("unrelated", env.Server.Target())
	env.ExpectRest()
	if more := env.Server.TotalCalls() - calls; more != 0 {
		t.Errorf("an unrelated function caused %d calls", more)
	}
	var revisions pkgv1.FunctionRevisionList
	env.Must(env.Client.List(t.Context(), &revisions, client.MatchingLabels{pkgv1.LabelParentPackage: env.Step("").FunctionRef.Name}))
	env.MergePatch(&revisions.Items[0], `{"metadata": {"annotations": {"example.org/changed": "true"}}}`)
	env.Eventually("another preview", func() (bool, string) { return env.Server.TotalCalls() > calls, "no call" })
}
