// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

func TestRolloutHoldsOnMistakesUntilThePolicyIsGone(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env, xrs := rollouttest.NewFleet(t, "size: s")
		expectWrites := env.RecordWrites()
		err := env.Client.Create(t.Context(), rollouttest.Policy(env.Env, env.Namespace, env.Composition.Name, "steps: [{percent: 101}]"))
		if !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), "spec.steps[0].percent") {
			t.Fatalf("a percentage over 100 returned %v", err)
		}
		unknown := rollouttest.Policy(env.Env, env.Namespace+"-unknown", env.Namespace+"-absent", "")
		env.Create(unknown)
		env.WaitCondition(unknown, v1alpha1.TypeRolledOut, "False", v1alpha1.ReasonCompositionNotFound)

		env.Govern("steps: [{selector: {matchLabels: {env: typo}}}, {approval: Manual}]")
		target := env.Publish("size: m")
		env.Wait(v1alpha1.ReasonNoCanary, "match no active XR")
		env.Promote(func(a *v1alpha1.RolloutApproval) { a.Rollout, a.Step = "earlier", 2 })
		env.Wait(v1alpha1.ReasonNoCanary, "spec.approval has no effect")

		second := rollouttest.Policy(env.Env, env.Namespace+"-second", env.Composition.Name, "")
		env.Create(second)
		env.WaitCondition(second, "Accepted", "False", v1alpha1.ReasonConflictingPolicy)
		env.Approve(target, 2)
		env.Wait(v1alpha1.ReasonConflictingPolicy, second.GetName())
		env.MergePatch(env.Policy, `{"spec": {"paused": true}}`)
		env.Delete(second)
		env.Wait(v1alpha1.ReasonRolloutPaused)
		expectWrites("")

		env.Eventually("the revision record", env.HasField(xrs.XR(0), v1alpha1.ReasonNotMoved, "status", "crosswatch", "revision", "reason"))
		env.Must(env.Client.Delete(t.Context(), env.Policy))
		env.MergePatch(env.Policy, `{"metadata": {"finalizers": null}}`)
		env.WaitSizes("m,m,m")
		xrs.Eventually("the removal of the record", func(xr *unstructured.Unstructured) (bool, string) {
			record, found, _ := unstructured.NestedMap(xr.Object, "status", "crosswatch", "revision")
			return !found, fmt.Sprint(record)
		})
	})
}

func TestRolloutIsNotHaltedByTenants(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := rollouttest.New(framework.Parallel(t))
		env.Define(framework.AppKind, env.Step("size: s"))
		xrs := env.CreateFleet(framework.AppKind, 6)
		env.MergePatch(xrs.XR(0), `{"spec": {"fatal": true}}`)
		env.MergePatch(xrs.XR(1), `{"spec": {"size": "rejected"}}`)
		env.MergePatch(xrs.XR(2), `{"metadata": {"annotations": {%q: "true"}}}`, v1.AnnotationPaused)
		env.MergePatch(xrs.XR(3), `{"spec": {"crossplane": {"compositionUpdatePolicy": "Manual"}}}`)
		env.WaitConditionMessage(xrs.XR(1), "Healthy")
		env.Settle()
		env.Govern(rollouttest.CanaryThenApproval)
		target := env.Publish("size: m, backup: true")
		env.Wait(v1alpha1.ReasonApprovalRequired)

		t.Log("A new XR gets the stable revision.")
		env.CreateXR(framework.AppKind, "new", nil)
		env.WaitSizes("s,rejected,s,s,m,s,s")
		env.Approve(target, 2)
		env.Wait(v1alpha1.ReasonUnhealthyXRs)
		env.Promote(func(a *v1alpha1.RolloutApproval) { a.AllowUnhealthy = true })
		env.Wait(v1alpha1.ReasonRolloutComplete, "failed XRs: 0", "behind: 2")
		env.WaitSizes("s,rejected,s,s,m,m,m")

		t.Log("The skipped XRs follow when they can.")
		env.MergePatch(xrs.XR(0), `{"spec": {"fatal": null}}`)
		env.MergePatch(xrs.XR(2), `{"metadata": {"annotations": null}}`)
		env.WaitSizes("m,rejected,m,s,m,m,m")
	})
}

// replaceWithSpec sends the update that kubectl replace sends for a manifest with only a name and the spec.
func replaceWithSpec(env *framework.Env, obj *unstructured.Unstructured, spec map[string]any) {
	env.T.Helper()
	framework.Update(env, obj, func(u *unstructured.Unstructured) {
		manifest := env.Object(u.GroupVersionKind(), u.GetName())
		manifest.SetResourceVersion(u.GetResourceVersion())
		manifest.Object["spec"] = spec
		*u = *manifest
	})
}

func TestRolloutKeepsTheRevisionOfAReplacedXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env, xrs := rollouttest.NewFleet(t, "size: s")
		stable := env.Govern(rollouttest.CanaryThenApproval)
		target := env.Publish("size: m")
		env.Wait(v1alpha1.ReasonApprovalRequired)
		for i, want := range []string{target, stable} {
			replaceWithSpec(env.Env, xrs.XR(i), framework.ComposedBy(env.Composition.Name))
			env.Eventually("the reference", env.HasField(xrs.XR(i), want, "spec", "crossplane", "compositionRevisionRef", "name"))
		}
		env.Settle()
		env.WaitSizes("m,s,s")
		env.Eventually("only one change of the canary", env.HasField(env.Object(framework.GadgetKind, "db-0"), 2, "metadata", "generation"))
		env.Wait(v1alpha1.ReasonApprovalRequired)
	})
}

func TestRolloutSelectsClaimsByNamespace(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env, dev := rollouttest.New(framework.Parallel(t)), framework.New(t)
		env.Define(framework.XTeamKind, env.Step("size: s"))
		spec := map[string]any{"compositionRef": claimtest.Named(env.Composition.Name)}
		canary := dev.CreateXR(framework.TeamKind, "dev", spec)
		env.WaitCondition(env.Object(framework.GadgetKind, "dev"), "Synced", "True", "ReconcileSuccess")
		claims := env.CreateFleet(framework.TeamKind, 2)
		env.Govern("steps: [{namespaceSelector: {matchLabels: {env: dev}}}, {approval: Manual}]")
		target := env.Publish("size: m")
		env.Wait(v1alpha1.ReasonNoCanary)
		namespace := env.ParseYAML("{apiVersion: v1, kind: Namespace, metadata: {name: %s}}", dev.Namespace)
		env.MergePatch(&unstructured.Unstructured{Object: namespace}, `{"metadata": {"labels": {"env": "dev"}}}`)
		env.Wait(v1alpha1.ReasonApprovalRequired)
		env.WaitSizes("s,s,m")

		t.Log("Replacing a claim moves no XR.")
		expectWrites := env.RecordWrites()
		replaceWithSpec(dev, canary, spec)
		replaceWithSpec(env.Env, claims.XR(0), spec)
		env.Eventually("the claim's reference", env.HasField(canary, target, "spec", "compositionRevisionRef", "name"))
		expectWrites("")

		env.Abort(target)
		env.WaitSizes("s,s,s")
		env.ExpectRest()
		env.Approve(env.Publish("size: l"), 2)
		env.Wait(v1alpha1.ReasonRolloutComplete)
		env.WaitSizes("l,l,l")
	})
}

func TestRolloutCoversNestedXRs(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := rollouttest.New(framework.Parallel(t))
		inner := installation.Composition(framework.AppKind, env.Step(""))
		inner.Name = env.Namespace + "-inner"
		rollouttest.ShortenGracePeriod(inner)
		env.Create(inner)
		nested := "nested: " + inner.Name
		env.Define(framework.AppKind, env.Step(nested+", size: s, backup: true"))
		for _, name := range []string{"db-0", "db-1"} {
			xr := env.CreateXR(framework.AppKind, name, nil)
			env.WaitCondition(env.Object(framework.GadgetKind, name+"-nested"), "Synced", "True", "ReconcileSuccess")
			env.WaitCondition(xr, "Healthy", "True", "ResourcesHealthy")
		}
		env.Govern(rollouttest.OneCanary)
		expectWrites := env.RecordWrites()
		env.Publish(nested + ", size: m")
		if s := env.Wait(v1alpha1.ReasonWouldDelete, `2 objects of resource "backup"`, "db-0"); s.Updated != 0 {
			t.Errorf("%d XRs use the deleting revision", s.Updated)
		}
		expectWrites("")
		env.Publish(nested + ", size: rejected, backup: true")
		env.Wait(v1alpha1.ReasonTooManyFailures, "App/db-0-nested > Gadget/db-0-nested")
		expectWrites("db-0-nested")
		env.Publish(nested + ", backup: true")
		env.Wait(v1alpha1.ReasonRolloutComplete)

		t.Log("A policy governs the nested XRs themselves.")
		env.Delete(env.Policy)
		env.Composition = inner
		env.Govern(rollouttest.OneCanary)
		expectWrites = env.RecordWrites()
		env.Publish("size: rejected")
		env.Wait(v1alpha1.ReasonTooManyFailures, "db-0-nested")
		expectWrites("db-0-nested")
		env.Publish("size: l")
		env.Wait(v1alpha1.ReasonRolloutComplete)
		env.WaitSizes("l,l")
	})
}
