// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	protectionv1beta1 "github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/kube/gitops"
	"github.com/crosswatch-io/crosswatch/internal/plugin/migration/handback"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

// handbackEnv has its own XRD, so that a plan covers only the test's XRs.
type handbackEnv struct {
	holdtest.Fixture

	rollout *rollouttest.Env
	xrd     *v1.CompositeResourceDefinition
	clients handback.Clients
	options handback.Options
}

// handbackFunction is holdtest.Function, but desires "replica" only while it observes "db". It publishes
// the connection detail that spec.key names.
func handbackFunction(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, err := holdtest.Function(req)
	if _, ok := respond.ObservedComposed(req, "db"); !ok {
		delete(rsp.GetDesired().GetResources(), "replica")
	}
	if key, _, _ := unstructured.NestedString(respond.Observed(req), "spec", "key"); key != "" {
		respond.Connection(rsp, key, []byte("value"))
	}
	return rsp, err
}

func newHandbackEnv(t *testing.T, kind string, scope v1.Scope) *handbackEnv {
	t.Helper()
	env := &handbackEnv{Env: framework.Parallel(t), xrd: framework.XRD(kind, scope, framework.OpenSchema)}
	if scope == v1.ScopeLegacyCluster {
		env.xrd.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: kind + "Claim", Plural: strings.ToLower(kind) + "claims"}
	}
	env.Provider = buckettest.Start(env.Env)
	server := env.ServeFunction("omit", handbackFunction)
	env.Create(env.xrd)
	env.Kind = env.WaitEstablished(kind)
	env.Composition = installation.Composition(env.Kind, framework.Step(env.FunctionName("omit"), map[string]any{}))
	env.Composition.Name, env.Composition.Spec.WriteConnectionSecretsToNamespace = env.Namespace, &env.Namespace
	env.Composition.Annotations = map[string]string{v1.AnnotationDeletionGracePeriod: "0s"}
	env.Create(env.Composition)
	env.rollout = &rollouttest.Env{Env: env.Env, Server: server, Composition: env.Composition}
	clients, err := handback.NewClients(env.Cluster.AdminConfig())
	env.Must(err)
	env.clients, env.options = clients, handback.Options{XRDs: []string{env.xrd.Name}}
	return env
}

func (env *handbackEnv) startClaim(spec map[string]any) (claim, composite *unstructured.Unstructured) {
	env.T.Helper()
	env.WaitCondition(env.xrd, commonv1.TypeOffered, "True", commonv1.ReasonWatchingCompositeResourceClaim)
	claim = env.Object(env.Kind.GroupVersion().WithKind(env.xrd.Spec.ClaimNames.Kind), "root")
	claim.Object["spec"] = spec
	env.Create(claim)
	env.WaitHealthy(claim)
	composite = env.Object(env.Kind, env.Field(claim, "spec", "resourceRef", "name").(string))
	composite.SetNamespace("")
	return claim, composite
}

// waitFindings waits for a plan with exactly these "<severity> <check>".
func (env *handbackEnv) waitFindings(want ...string) (plan handback.Plan) {
	env.T.Helper()
	env.Eventually(fmt.Sprintf("the findings %q", want), func() (bool, string) {
		var err error
		plan, err = handback.Inspect(env.T.Context(), env.clients, env.options)
		env.Must(err)
		got := make([]string, len(plan.Findings))
		for i, f := range plan.Findings {
			got[i] = fmt.Sprint(f.Severity, " ", f.Check)
		}
		var text strings.Builder
		plan.Print(&text)
		return slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))), text.String()
	})
	return plan
}

// waitLeftovers waits for one leftover of this test for each "<check>: <start of the remedy>", in alphabetical order.
func (env *handbackEnv) waitLeftovers(want ...string) {
	env.T.Helper()
	env.Eventually(fmt.Sprintf("the leftovers %q", want), func() (bool, string) {
		left, err := handback.Leftovers(env.T.Context(), env.clients, env.options)
		own := slices.DeleteFunc(left.Findings, func(f handback.Finding) bool {
			return strings.Contains(f.Object, "/") && !strings.Contains(f.Object, " "+env.Namespace+"/")
		})
		slices.SortFunc(own, func(a, b handback.Finding) int { return strings.Compare(a.Check+a.Fix, b.Check+b.Fix) })
		return err == nil && slices.EqualFunc(own, want, func(f handback.Finding, start string) bool {
			return strings.HasPrefix(f.Check+": "+f.Fix, start)
		}), fmt.Sprint(own, err)
	})
}

func (env *handbackEnv) prepare() {
	env.T.Helper()
	env.Must(handback.Prepare(env.T.Context(), env.clients, env.options, env.T.Output()))
}

// dropPolicy makes the operator select revisions as Crossplane does.
func (env *handbackEnv) dropPolicy(xrs ...*unstructured.Unstructured) {
	env.T.Helper()
	env.rollout.ForceDelete(env.rollout.Policy)
	for _, x := range xrs {
		env.Eventually("a reconcile without the policy", func() (bool, string) {
			record := xr.New(env.Get(x), false).Records().Revision
			return record.Name == "", fmt.Sprint(record)
		})
	}
}

func TestHandbackPinsNestedXRsDuringAHaltOrAnAbort(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newHandbackEnv(t, "HaltedStack", v1.ScopeNamespaced)
		child := env.Composite("child", map[string]any{"data": env.Cache("inner")})
		resources := map[string]any{"data": env.Cache("outer"), "child": child.Object}
		policy := []string{"spec", "crossplane", "compositionUpdatePolicy"}
		env.Must(unstructured.SetNestedField(child.Object, "Automatic", policy...))
		x := env.Start(resources, "inner", "outer")
		stable := env.rollout.Govern("")
		env.waitFindings()

		target := env.rollout.Retarget(func() { env.Omit("data") })
		env.rollout.Wait(v1alpha1.ReasonWouldDelete)
		plan := env.waitFindings("Blocker Revision", "Preparation Revision", "Warning UnprovenRevision")
		if err := plan.Apply(t.Context()); !errors.Is(err, handback.ErrBlocked) || env.Field(x, policy...) == "Manual" {
			t.Fatalf("got %v, want no change while the parent would undo a pin", err)
		}

		env.rollout.Abort(target)
		unstructured.RemoveNestedField(child.Object, policy...)
		env.Desire(x, resources)
		plan = env.waitFindings("Preparation Revision", "Preparation Revision", "Warning UnprovenRevision")
		env.prepare()
		env.Must(plan.Apply(t.Context()))
		env.dropPolicy(x, child)
		env.waitFindings()
		env.ExpectData("inner", "outer")
		env.Eventually("the pin", env.HasField(child, stable, "spec", "crossplane", "compositionRevisionRef", "name"))
	})
}

func TestHandbackPinsAClaimWhoseChannelEndsInAWithdrawnRevision(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newHandbackEnv(t, "ChannelStack", v1.ScopeLegacyCluster)
		publish := func(channel string, omit ...string) {
			framework.Update(env.Env, env.Composition, func(c *v1.Composition) {
				c.Labels = map[string]string{"channel": channel}
				c.Spec.Pipeline[0] = framework.Step(env.FunctionName("omit"), map[string]any{"omit": omit})
			})
		}
		publish("stable")
		claim, x := env.startClaim(map[string]any{
			"compositionUpdatePolicy": "Automatic", "compositionRevisionSelector": env.ParseYAML("{matchLabels: {channel: stable}}"),
			"resources": map[string]any{"data": env.Cache("data")},
		})
		env.Provider.Write("data", "rows of data")
		own := env.rollout.Govern("")
		env.rollout.Retarget(func() { publish("edge", "other") })
		env.rollout.Wait(v1alpha1.ReasonRolloutComplete)
		env.waitFindings()
		env.rollout.Retarget(func() { publish("stable", "data") })
		env.rollout.Wait(v1alpha1.ReasonWouldDelete)
		env.rollout.Retarget(func() { publish("edge", "other") })

		advice := env.waitFindings("Preparation Revision", "Warning UnprovenRevision").Preparations()[0].Fix
		if !strings.Contains(advice, "Do not unpin") || !strings.Contains(advice, "with the labels channel=stable") {
			t.Errorf("got %q, want the advice to publish to the stable channel first", advice)
		}
		env.prepare()
		env.dropPolicy(x)
		env.ExpectData("data")
		for _, o := range []client.Object{claim, x} {
			if live := xr.New(env.Get(o), true); live.CompositionUpdatePolicy() != "Manual" || live.CompositionRevisionRef() != own {
				t.Errorf("got %v, want a pin to %s", live.Object["spec"], own)
			}
		}

		env.waitLeftovers("Pinned: Do not unpin")
		publish("stable", "another")
		env.waitLeftovers("Pinned: Do not unpin")
		publish("stable")
		env.waitLeftovers("Pinned: The newest revision")
		env.MergePatch(claim, `{"spec":{"compositionUpdatePolicy":"Automatic"}}`)
		env.waitLeftovers()
		env.ExpectData("data")
	})
}

func TestHandbackWarnsOnlyOfTheNewestUnprovenRevisionOfAChannel(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newHandbackEnv(t, "RevertedStack", v1.ScopeNamespaced)
		env.Start(map[string]any{"data": env.Cache("data")}, "data")
		env.rollout.Govern("")
		halted := env.rollout.Retarget(func() { env.Omit("data") })
		env.rollout.Wait(v1alpha1.ReasonWouldDelete)
		env.waitFindings("Preparation Revision", "Warning UnprovenRevision")

		env.rollout.Retarget(func() { env.rollout.SetStep(framework.Step(env.FunctionName("omit"), map[string]any{})) })
		env.waitFindings()
		if status := env.rollout.Current().Status; status.Unproven(halted) == nil {
			t.Errorf("got the unproven revisions %v, want %s among them after the revert", status.Revisions, halted)
		}
	})
}

func TestHandbackDetachesHeldResourcesAndThoseThatNeedThem(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newHandbackEnv(t, "HeldStack", v1.ScopeNamespaced)
		x := env.Start(map[string]any{
			"db": env.Database("db"), "replica": env.Cache("replica"), "password": env.Password().Object, "cache": env.Cache("cache"),
			"child": env.Composite("child", map[string]any{"inner": env.Database("inner")}).Object,
		}, "db", "replica", "inner", "cache")
		kept := []*unstructured.Unstructured{env.Managed("db"), env.Managed("replica"), env.Managed("inner"), env.Get(env.Password())}
		env.Omit("db", "password", "child")
		plan := env.waitFindings("Preparation Held", "Preparation Held", "Preparation Held")
		if err := handback.Cleanup(t.Context(), env.clients, env.options); err == nil {
			t.Fatal("the cleanup erased the holds of attached resources")
		}

		env.prepare()
		env.Must(plan.Apply(t.Context()))
		env.waitFindings()
		if refs := xr.New(env.Get(x), false).ResourceRefs(); len(refs) != 1 {
			t.Errorf("got references %v, want only the cache", refs)
		}
		env.DeleteWithDependents(x)
		env.WaitDestroyed("cache")
		env.ExpectData("db", "replica", "inner")
		env.ExpectIntact(kept...)
	})
}

const setPolicy = `{"spec":{"managementPolicies":[%q]}}`

func TestDuplicateOfAReattachedDatabaseIsReportedWhileBothExist(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newHandbackEnv(t, "DuplicateStack", v1.ScopeNamespaced)
		x := env.Start(map[string]any{"old": env.Database("db")}, "db")
		original := env.Managed("old")
		refs := xr.New(env.Get(x), false).ResourceRefs()
		env.Desire(x, map[string]any{"cache": env.Cache("cache")})
		env.waitFindings("Preparation Held")
		env.prepare()
		env.waitLeftovers("Detached")
		env.Desire(x, map[string]any{"new": env.Database("db")})
		env.waitLeftovers("Shared: Do not attach", "Shared: Keep")
		duplicate := env.Managed("new")

		// The user attaches it anyway. Crossplane adopts it, and drops its reference to the duplicate.
		env.MergePatch(x, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
		env.WaitPaused(x)
		framework.Update(env.Env, x, func(u *unstructured.Unstructured) { xr.New(u, false).SetResourceRefs(refs) })
		framework.Update(env.Env, original, func(u *unstructured.Unstructured) { u.SetOwnerReferences(duplicate.GetOwnerReferences()) })
		env.waitLeftovers("Shared: Do not delete", "Shared: Keep")

		// No trace of the rollback remains.
		env.MergePatch(original, setPolicy, "*")
		env.MergePatch(original, `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationDetached)
		env.waitLeftovers("Shared: Do not delete", "Shared: Keep")

		env.MergePatch(duplicate, setPolicy, "Observe")
		env.waitLeftovers("Shared: Do not attach", "Shared: Keep")
		env.DeleteWithDependents(duplicate)
		env.waitLeftovers()
		env.ExpectData("db")
		env.Desire(x, map[string]any{"old": env.Database("db")})
		env.MergePatch(x, `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused)
	})
}

func TestRollbackPrintsOneInstructionAndOneLineForEachObject(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := newHandbackEnv(t, "PrintedStack", v1.ScopeNamespaced)
		names := []string{"a", "b", "c", "d", "e", "f"}
		children := map[string]any{}
		for _, name := range names {
			children[name] = env.Composite(name, map[string]any{"db": env.Database(name), "cache": env.Cache(name + "-cache")}).Object
		}
		env.Start(children, names...)
		expectLines := func(plan handback.Plan) {
			t.Helper()
			var text strings.Builder
			plan.Findings = slices.DeleteFunc(plan.Findings, func(f handback.Finding) bool { return !strings.Contains(f.Object, " "+env.Namespace+"/") })
			plan.Print(&text)
			if strings.Count(text.String(), "\n") != 2+len(names) {
				t.Errorf("want a heading, an instruction and %d objects, got:\n%s", len(names), &text)
			}
		}
		env.Omit("db")
		expectLines(env.waitFindings(slices.Repeat([]string{"Preparation Held"}, len(names))...))
		env.prepare()
		left, err := handback.Leftovers(t.Context(), env.clients, env.options)
		env.Must(err)
		expectLines(left)
	})
}

func TestDeletingADetachedLeftoverKeepsTheLiveDatabase(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newHandbackEnv(t, "LeftoverStack", v1.ScopeNamespaced)
		named := func(name string) map[string]any {
			inner := env.Database("inner") // The nested XR would undo a change of this policy.
			env.Must(unstructured.SetNestedStringSlice(inner, []string{"*"}, "spec", "managementPolicies"))
			return map[string]any{name: env.Database("db"), name + "-child": env.Composite(name, map[string]any{name + "-inner": inner}).Object}
		}
		x := env.Start(named("old"), "db", "inner")
		leftovers := []*unstructured.Unstructured{env.Managed("old"), env.Get(env.Object(env.Kind, "old")), env.Managed("old-inner")}
		env.Desire(x, map[string]any{"cache": env.Cache("cache")})
		env.waitFindings("Preparation Held", "Preparation Held")
		env.prepare()
		env.Settle()
		env.waitLeftovers("Detached", "Detached", "Orphaning")

		// The revert generates other names, so it composes a second object for each database.
		env.Desire(x, named("new"))
		env.waitLeftovers("Shared: Do not attach", "Shared: Do not attach", "Shared: Keep", "Shared: Keep", "Shared: Leave")
		env.MergePatch(leftovers[2], setPolicy, "*")
		env.waitLeftovers("Shared: Do not attach", "Shared: Do not delete", "Shared: Do not delete", "Shared: Keep", "Shared: Keep")
		env.MergePatch(leftovers[2], setPolicy, "Observe")
		env.DeleteWithDependents(leftovers[0])
		env.Must(env.DeleteConfirmed(leftovers[1], client.PropagationPolicy(metav1.DeletePropagationForeground)))
		env.MergePatch(leftovers[1], `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused)
		for _, o := range leftovers {
			env.Eventually("the deletion of "+o.GetName(), env.Gone(o))
		}
		env.ExpectData("db", "inner")
		env.waitLeftovers()
	})
}

func TestHandbackKeepsSharersFromDestroyingSharedData(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newHandbackEnv(t, "TwinStack", v1.ScopeNamespaced)
		named := func(name string) map[string]any {
			return map[string]any{name: env.Database("db"), name + "-child": env.Composite(name, map[string]any{name + "-inner": env.Cache("inner")}).Object}
		}
		x := env.Start(named("old"), "db", "inner")
		env.Desire(x, named("new"))
		env.waitFindings("Preparation Held", "Preparation Held", "Preparation Shared", "Preparation Shared")
		env.prepare()
		env.Settle()

		env.MergePatch(env.Object(env.Kind, "old"), `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
		env.WaitPaused(env.Object(env.Kind, "old"))
		for _, sharer := range []*unstructured.Unstructured{env.Managed("old"), env.Managed("old-inner")} {
			if !xr.New(sharer, false).Paused() || xr.IsPausedByHold(sharer) {
				t.Errorf("got annotations %v, want a pause that the operator does not end", sharer.GetAnnotations())
			}
			env.Must(env.Client.Delete(t.Context(), sharer))
			env.MergePatch(sharer, `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused)
		}
		env.ExpectData("db", "inner")
		env.MergePatch(env.Object(env.Kind, "old"), `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused)
	})
}

func TestHandbackReportsKeysThatOnlyAClaimsSecretHas(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newHandbackEnv(t, "KeyStack", v1.ScopeLegacyCluster)
		claim, x := env.startClaim(env.ParseYAML("{key: first, writeConnectionSecretToRef: {name: password}}"))
		env.MergePatch(claim, `{"spec":{"key":"second"}}`)
		env.Eventually("the second key", env.HasField(env.Password(), "dmFsdWU=", "data", "second"))
		env.waitFindings()

		env.Must(env.Client.Delete(t.Context(), env.Object(corev1.SchemeGroupVersion.WithKind("Secret"), string(env.Get(x).GetUID()))))
		if f := env.waitFindings("Blocker RetainedKeys").Findings[0]; !strings.Contains(f.Message, `["first"]`) {
			t.Errorf("got %q, want only the first key", f.Message)
		}
		env.MergePatch(env.Password(), `{"data":{"first":null}}`)
		env.waitFindings()
	})
}

func TestHandbackKeepsArgoCDFromDeletingAClaimsXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newHandbackEnv(t, "TrackedStack", v1.ScopeLegacyCluster)
		claim, x := env.startClaim(map[string]any{})
		const annotate, remove = `{"metadata":{"annotations":{%q:%q}}}`, `{"metadata":{"annotations":{%q:null}}}`
		env.MergePatch(claim, annotate, gitops.ArgoSyncOptions, "Validate=false")
		env.waitFindings("Blocker SyncOptions")
		env.MergePatch(claim, annotate, gitops.ArgoTrackingID, "tenants:claim")
		env.waitFindings("Warning SyncOptions")
		env.MergePatch(claim, annotate, protectionv1beta1.AnnotationDeletionAttempt, "Foreground")
		env.waitFindings("Blocker SyncOptions")
		env.MergePatch(claim, remove, gitops.ArgoSyncOptions)
		env.waitFindings()

		optionsUnderCrossplane := func() string {
			applied := env.Object(env.Kind, x.GetName())
			applied.SetNamespace("")
			applied.Object["spec"] = map[string]any{"claimRef": env.Field(x, "spec", "claimRef")}
			env.Must(env.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(applied), client.FieldOwner(v1.ClaimFieldManager), client.DryRunAll))
			return applied.GetAnnotations()[gitops.ArgoSyncOptions]
		}
		before := optionsUnderCrossplane()
		env.Eventually("a cleanup beside the running operator", framework.Succeeds(func() error { return handback.Cleanup(t.Context(), env.clients, env.options) }))
		if after := optionsUnderCrossplane(); before != "" || after != gitops.ArgoKeep {
			t.Errorf("Crossplane would leave the options %q without the cleanup and %q with it, want none and %q", before, after, gitops.ArgoKeep)
		}
	})
}

func TestHandbackRefusesHeldAndPendingDeletions(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newHandbackEnv(t, "FailingStack", v1.ScopeNamespaced)
		x := env.Start(map[string]any{"cache": env.Cache("cache")}, "cache")
		env.Desire(x, env.ParseYAML("{other: {apiVersion: missing.example.org/v1, kind: Missing}}"))
		cache := xr.IDOf(env.Managed("cache")).String()
		if plan := env.waitFindings("Blocker NotSynced", "Blocker Held"); !strings.Contains(fmt.Sprint(plan), cache) {
			t.Errorf("got %v, want the name %s", plan, cache)
		}
		env.MergePatch(x, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
		env.waitFindings("Warning NotSynced", "Warning Held")

		env.Desire(x, map[string]any{"cache": env.Cache("cache")})
		env.MergePatch(x, `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused)
		env.waitFindings()
		env.MergePatch(env.Composition, `{"metadata":{"annotations":{%q:"1h"}}}`, v1.AnnotationDeletionGracePeriod)
		env.Omit("cache")
		f := env.waitFindings("Blocker GracePeriod").Findings[0]
		due := xr.New(env.Get(x), false).Records().Deletions[0].DueAt.UTC().Format(time.RFC3339)
		if !strings.Contains(f.Message, cache) || !strings.Contains(f.Fix, due) {
			t.Errorf("got %+v, want the name %s and the time %s", f, cache, due)
		}
	})
}

func TestHandbackRefusesAPausedXRThatHoldsADatabase(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newHandbackEnv(t, "PausedStack", v1.ScopeNamespaced)
		x := env.Start(map[string]any{"db": env.Database("db"), "cache": env.Cache("cache")}, "db")
		const pause, resume = `{"metadata":{"annotations":{%q:"true"}}}`, `{"metadata":{"annotations":{%q:null}}}`
		env.MergePatch(x, pause, v1.AnnotationPaused)
		env.waitFindings("Warning NotSynced")
		env.MergePatch(x, resume, v1.AnnotationPaused)
		env.Omit("db")
		env.waitFindings("Preparation Held")

		env.MergePatch(x, pause, v1.AnnotationPaused)
		plan := env.waitFindings("Warning NotSynced", "Blocker Held")
		if err := plan.Apply(t.Context()); !errors.Is(err, handback.ErrBlocked) {
			t.Errorf("got %v, want a refusal", err)
		}
		if remedy := plan.Blockers()[0].Fix; !strings.Contains(remedy, v1.AnnotationPaused) {
			t.Errorf("got the remedy %q, want one that ends the pause", remedy)
		}

		env.MergePatch(x, resume, v1.AnnotationPaused)
		env.waitFindings("Preparation Held")
		env.prepare()
		env.MergePatch(x, pause, v1.AnnotationPaused)
		env.waitFindings("Warning NotSynced")
		env.MergePatch(x, resume, v1.AnnotationPaused)
		env.DeleteWithDependents(x)
		env.WaitDestroyed("cache")
		env.ExpectData("db")
	})
}

func TestHandbackRefusesUnfinishedChangesOfThePlatform(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newHandbackEnv(t, "ChangingStack", v1.ScopeNamespaced)
		env.MergePatch(env.Composition, `{"spec":{"deletionPolicy":"Pipeline"}}`)
		x := env.Start(map[string]any{"cache": env.Cache("cache")}, "cache")
		env.waitFindings("Warning DeletionPolicy")
		env.MergePatch(env.Composition, `{"metadata":{"annotations":{"argocd.argoproj.io/tracking-id":"platform"}}}`)
		env.waitFindings("Warning DeletionPolicy", "Warning UnknownField")
		env.options.DeletionPolicies = true

		setSchema := func(openAPI string) {
			framework.Update(env.Env, env.xrd, func(d *v1.CompositeResourceDefinition) {
				d.Spec.Versions = framework.XRD(env.Kind.Kind, v1.ScopeNamespaced, openAPI).Spec.Versions
			})
		}
		setSchema(`{"type":"object","properties":{"spec":{"type":"object"}}}`)
		env.waitFindings("Blocker PendingXRD")
		setSchema(framework.OpenSchema)

		env.Eventually("the deletion policy", env.HasField(x, "Pipeline", "status", "crossplane", "deletionPolicy"))
		env.Must(env.Client.Delete(t.Context(), x))
		env.waitFindings("Blocker Teardown")
		env.AllowCascade(env.xrd)
		env.Must(env.Client.Delete(t.Context(), env.xrd))
		env.waitFindings("Blocker Teardown", "Blocker DeletingXRD")
		env.Omit("cache")
	})
}
