// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"testing"
	"time"

	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/releasetest"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
	"github.com/crosswatch-io/crosswatch/test/framework/statuswatch"
)

// waitSettling waits until the canary looks healthy, and checks that it does not pass for that.
func waitSettling(env *releasetest.Env) {
	env.T.Helper()
	isSettling := func() (bool, string) {
		s := env.Current().Status
		return s.Updated == 1 && len(s.Moves) == 1 && s.Moves[0].HealthySince != nil, fmt.Sprintf("%+v", s)
	}
	env.Eventually("the canary to look healthy", isSettling)
	env.Consistently("the canary has not passed", time.Second, isSettling)
}

func TestRolloutWaitsForALatePhase(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.CacheKind)
		gadget := func(size string) string {
			return fmt.Sprintf(`disk: {apiVersion: %s, kind: Gadget, metadata: {name: {{xr "metadata.name"}} }, spec: {size: %s}}`,
				framework.GadgetKind.GroupVersion(), size) + releasetest.LineIf(`eq (observed "disk" "status.reading") "Failed"`, "{{unready}}")
		}
		report := func(name, phase string) {
			g := env.Get(env.Object(framework.GadgetKind, name))
			g.Object["status"] = map[string]any{"reading": phase}
			env.Must(env.Client.Status().Update(t.Context(), g))
			env.Settle()
		}
		env.DefineTemplate("main", gadget("s"))
		env.Start()
		report("db-0", "Running")
		report("db-1", "Running")
		env.Govern(rollouttest.OneCanary + ", settlingTime: 1h")
		env.Release(gadget("bad"))
		waitSettling(env)
		report("db-0", "Failed")
		env.MergePatch(env.Policy, `{"spec": {"settlingTime": "1s", "progressDeadline": "1s"}}`)
		env.ExpectUpdated(1, v1alpha1.ReasonTooManyFailures, "db-0")
		env.WaitSizes("bad,s")
	})
}

func TestRolloutToleratesErrorsDuringCreation(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.BucketKind)
		env.DefineTemplate("main", releasetest.VersionLine("a"))
		env.Start()
		env.Govern(rollouttest.OneCanary)
		accept := env.Data.Provider.Reject("size", "s")
		env.Release(releasetest.VersionLine("a"), releasetest.SizedLine("s"))
		env.WaitConditionMessage(env.Data.Managed("data"), "Synced", "not supported")
		env.Consistently("the rollout waits", 2*time.Second, env.HasField(env.Policy, "Progressing", "status", "phase"))
		env.ExpectUpdated(1, v1alpha1.ReasonMoving)
		accept()
		env.Data.Provider.Poll()
		env.ExpectUpdated(2, v1alpha1.ReasonRolloutComplete)
	})
}

func TestRolloutStaysHaltedWhileAnAsynchronousUpdateIsRetried(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.BucketKind)
		env.DefineTemplate("main", releasetest.SizedLine("s"))
		env.Start("data")
		env.Govern("steps: [{count: 1, soak: 1h}]")
		env.Data.Provider.RejectAfter("size", "bad", 2*time.Second)
		env.Release(releasetest.SizedLine("bad"))
		env.Wait(v1alpha1.ReasonTooManyFailures, "db-0")
		env.Consistently("the halt stays", 3*time.Second, env.HasField(env.Policy, "Halted", "status", "phase"))

		t.Log("A retry is no recovery, even without the soak and after a resume.")
		env.MergePatch(env.Policy, `{"spec": {"steps": [{"count": 1}]}}`)
		env.Resume()
		env.ExpectUpdated(1, v1alpha1.ReasonTooManyFailures, "db-0")
	})
}

func TestRolloutLetsTeardownsFinishWithARecreatedComposition(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.CacheKind)
		c := env.DefineTemplate("main", releasetest.LineIf(`not (xr "spec.backup")`, releasetest.DataLine))
		env.MergePatch(c, `{"spec": {"deletionPolicy": "Pipeline"}}`)
		env.Start("data")
		stable := &v1.CompositionRevision{Name: env.Govern(rollouttest.CanaryThenApproval)}
		env.Delete(c)
		env.Delete(stable)
		env.Wait(v1alpha1.ReasonCompositionNotFound)
		for _, name := range []string{"db-0", "db-1"} {
			env.Must(env.Client.Delete(t.Context(), env.App(name)))
			env.MergePatch(env.App(name), `{"spec": {"backup": "done"}}`)
		}
		env.Data.ExpectData(env.Buckets...)
		env.Create(&v1.Composition{Name: c.Name, Annotations: c.Annotations, Labels: map[string]string{"chart": "next"}, Spec: c.Spec})
		env.Eventually("the first teardown", env.Gone(env.App("db-0")))
		env.Eventually("the second teardown", env.Gone(env.App("db-1")))
		env.ExpectLost("db-0-data", "db-1-data")
	})
}

func TestRolloutFinishesEachOfTwoChannels(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env, xrs := rollouttest.NewFleet(t, "size: s")
		publish := func(channel, input string) {
			framework.Update(env.Env, env.Composition, func(c *v1.Composition) {
				c.Labels, c.Spec.Pipeline[0] = map[string]string{"channel": channel}, env.Step(input)
			})
		}
		for i, channel := range []string{"slow", "slow", "fast"} {
			publish(channel, "size: s")
			env.MergePatch(xrs.XR(i), `{"spec": {"crossplane": {"compositionRevisionSelector": {"matchLabels": {"channel": %q}}}}}`, channel)
			env.Settle()
			env.WaitReady(xrs.XR(i))
		}
		env.Govern(rollouttest.OneCanary)
		env.Retarget(func() { publish("slow", "size: m") })
		newest := env.Retarget(func() { publish("fast", "size: l") })
		env.WaitSizes("m,m,l")
		env.Wait(v1alpha1.ReasonRolloutComplete, newest)
		env.ExpectRest()
	})
}

func TestRolloutPolicyIsCurrentInEveryPhase(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := rollouttest.New(framework.Parallel(t))
		watch := statuswatch.Start(env.Env, env.Policy)
		expect := func(phase v1alpha1.RolloutPhase) {
			t.Helper()
			watch.Until(string(phase), func(v statuswatch.Version) bool {
				status, _ := v.Object["status"].(map[string]any)
				if status["observedGeneration"] != v.GetGeneration() {
					return false
				}
				if v.Status != kstatus.CurrentStatus {
					t.Error(v)
				}
				return status["phase"] == string(phase)
			})
		}
		env.Create(rollouttest.Policy(env.Env, env.Namespace, env.Namespace, rollouttest.CanaryThenApproval))
		expect(v1alpha1.RolloutWaiting)
		env.Composition = installation.Composition(framework.AppKind, env.Step("size: s"))
		env.Composition.Name = env.Namespace
		env.Create(env.Composition)
		expect(v1alpha1.RolloutComplete)
		env.CreateXR(framework.AppKind, "db", framework.ComposedBy(env.Namespace))
		env.WaitCondition(env.Object(framework.GadgetKind, "db"), "Synced", "True", "ReconcileSuccess")
		env.Settle()

		env.Publish("size: m")
		expect(v1alpha1.RolloutProgressing)
		expect(v1alpha1.RolloutAwaitingApproval)
		env.MergePatch(env.Policy, `{"spec": {"paused": true}}`)
		expect(v1alpha1.RolloutPaused)
		env.MergePatch(env.Policy, `{"spec": {"paused": false}}`)
		bad := env.Publish("size: rejected")
		expect(v1alpha1.RolloutHalted)
		env.Abort(bad)
		expect(v1alpha1.RolloutRollingBack)
		expect(v1alpha1.RolloutRolledBack)
	})
}
