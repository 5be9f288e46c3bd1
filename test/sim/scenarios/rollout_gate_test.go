// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/releasetest"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

func TestRolloutPreviewPreventsWrites(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env, xrs := rollouttest.NewFleet(t, "size: s, backup: true")
		expectWrites := env.RecordWrites()
		env.Govern("maxInFlight: 5, steps: [{count: 1, soak: 1h}, {approval: Manual}]")

		t.Log("A revision that changes only a label, and no XR, skips the soak and the Manual step.")
		labeled := env.Retarget(func() { env.MergePatch(env.Composition, `{"metadata": {"labels": {"team": "storage"}}}`) })
		if s := env.Wait(v1alpha1.ReasonRolloutComplete, labeled); s.Updated != 3 {
			t.Errorf("%d XRs use the revision, want 3", s.Updated)
		}
		xrs.Eventually("the switch", func(xr *unstructured.Unstructured) (bool, string) {
			name, _, _ := unstructured.NestedString(xr.Object, "spec", "crossplane", "compositionRevisionRef", "name")
			return name == labeled, name
		})
		expectWrites("")

		env.Publish("size: m, backup: true, fatal: true")
		if s := env.Wait(v1alpha1.ReasonTooManyFailures, v1alpha1.ReasonPreviewFailed, "the template is broken"); s.Updated != 0 {
			t.Errorf("%d XRs use the failing revision", s.Updated)
		}
		env.ExpectRest()
		env.Publish("size: m")
		env.Wait(v1alpha1.ReasonWouldDelete, `3 objects of resource "backup"`, "db-0")
		env.ExpectRest()
		expectWrites("")

		env.ApproveDeletions("backup")
		env.Wait(v1alpha1.ReasonSoaking)
		env.Eventually("the approved deletion", env.Gone(env.ConfigMap("db-0", nil, nil)))
		env.WaitSizes("m,s,s")
	})
}

func TestRolloutOfAnAnnotationFollowsTheStepsIfItChangesXRs(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := releasetest.New(t, buckettest.CacheKind)
		env.DefineTemplate("main", `disk: {apiVersion: `+framework.GadgetKind.GroupVersion().String()+`, kind: Gadget, metadata: {name: {{xr "metadata.name"}} },
  spec: {size: "{{xr "spec.crossplane.compositionRevisionRef.name"}}"}}`)
		env.Start()
		stable := env.Govern(rollouttest.CanaryThenApproval)
		target := env.Retarget(func() {
			env.MergePatch(env.Composition, `{"metadata": {"annotations": {"example.org/commit": "next"}}}`)
		})
		env.Wait(v1alpha1.ReasonApprovalRequired)
		env.ExpectRest()
		env.WaitSizes(target + "," + stable)

		env.Approve(target, 2)
		env.Wait(v1alpha1.ReasonRolloutComplete, target)
		env.WaitSizes(target + "," + target)
	})
}

func TestRolloutApprovalOfDeletionsExpiresWithARevert(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env, _ := rollouttest.NewFleet(t, "size: s")
		env.Govern("steps: [{count: 1, soak: 1h}]")
		approved := env.Publish("size: m")
		env.ApproveDeletions("backup")
		env.Wait(v1alpha1.ReasonSoaking, approved)
		env.Wait(v1alpha1.ReasonSoaking, env.Publish("size: l, backup: true"))
		backup := env.ConfigMap("db-0", nil, nil)
		intact := env.Intact(backup, env.WaitUID(backup))

		env.Publish("size: m")
		env.Wait(v1alpha1.ReasonWouldDelete, approved, "db-0", `1 object of resource "backup"`)
		env.ExpectRest()
		env.WaitSizes("l,s,s")
		if ok, state := intact(); !ok {
			t.Errorf("the revert deleted a resource that the approval never covered: %s", state)
		}
	})
}

func TestRolloutIgnoresHealthFromBeforeTheSwitch(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env, _ := rollouttest.NewFleet(t, "size: s")
		env.Govern(rollouttest.OneCanary + ", progressDeadline: 2s")
		env.Publish("size: ignored")
		env.WaitSizes("ignored,s,s")
		env.Wait(v1alpha1.ReasonTooManyFailures, v1alpha1.ReasonDeadlineExceeded)
		env.WaitSizes("ignored,s,s")
	})
}

func TestRolloutGatesAChangeOfReadiness(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env, xrs := rollouttest.NewFleet(t, "size: s")
		env.Govern(rollouttest.OneCanary + ", progressDeadline: 2s")
		env.Publish("size: s, unready: true")
		env.WaitConditionMessage(xrs.XR(0), "Ready")
		env.Wait(v1alpha1.ReasonTooManyFailures, v1alpha1.ReasonDeadlineExceeded)
		env.WaitReady(xrs.XR(1), xrs.XR(2))
	})
}

func TestRolloutSettlesIfTheProviderReportsNoGeneration(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env, _ := rollouttest.NewFleet(t, "size: legacy")
		env.Govern(rollouttest.OneCanary + ", settlingTime: 1h")
		env.Publish("size: legacy2")
		isSettling := func() (bool, string) {
			s := env.Current().Status
			return s.Updated == 1 && len(s.Moves) == 1 && s.Moves[0].HealthySince != nil, s.GetCondition(v1alpha1.TypeRolledOut).Message
		}
		env.Eventually("the canary to look healthy", isSettling)
		env.Consistently("the canary has not passed", time.Second, isSettling)
		env.MergePatch(env.Policy, `{"spec": {"settlingTime": "1s"}}`)
		env.Wait(v1alpha1.ReasonRolloutComplete)
		env.WaitSizes("legacy2,legacy2,legacy2")
	})
}
