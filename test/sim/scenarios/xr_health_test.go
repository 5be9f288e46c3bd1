// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
	"github.com/crosswatch-io/crosswatch/test/framework/statuswatch"
)

// healthEnv has a function that passes spec.size to the Gadget "disk", which stands for a managed
// resource. An XTeam does so through a nested ClusterApp. The size "fatal" fails the pipeline.
type healthEnv struct {
	*framework.Env

	disk *unstructured.Unstructured
}

func newHealthEnv(t *testing.T, kinds ...schema.GroupVersionKind) healthEnv {
	t.Helper()
	env := framework.Parallel(t)
	nestedComposition := env.Namespace + "-nested"
	env.ServeFunction("disks", scenario.WithLongTTL(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, xr := respond.To(req), respond.Observed(req)
		size, _, _ := unstructured.NestedString(xr, "spec", "size")
		child := framework.Gadget("disk", map[string]any{"size": size})
		child["metadata"] = map[string]any{"name": "disk", "namespace": env.Namespace}
		if xr["kind"] == framework.XTeamKind.Kind {
			spec := framework.ComposedBy(nestedComposition)
			spec["size"] = size
			child["kind"], child["metadata"], child["spec"] = framework.ClusterAppKind.Kind, claimtest.Named(env.Namespace), spec
		}
		ready := fnv1.Ready_READY_FALSE
		if observed, _ := respond.ObservedComposed(req, "child"); framework.FindCondition(&unstructured.Unstructured{Object: observed}, "Ready")["status"] == "True" {
			ready = fnv1.Ready_READY_TRUE
		}
		respond.Desire(rsp, "child", child, ready)
		if size == "fatal" {
			respond.Fatal(rsp, "account 4711 has no such size")
		}
		return rsp, nil
	}))
	env.Create(claimtest.Composition(nestedComposition, framework.ClusterAppKind, env.FunctionName("disks")))
	for _, kind := range kinds {
		env.CreateComposition(kind, framework.Step("disks", nil))
	}
	return healthEnv{env, env.Object(framework.GadgetKind, "disk")}
}

// provide waits until the disk has the size, and reports the result as a provider does. The disk is
// Ready even if failure is not empty.
func (env healthEnv) provide(size, failure string) {
	env.T.Helper()
	env.Eventually("the disk's size", env.HasField(env.disk, size, "spec", "size"))
	synced := `"status": "True", "reason": "ReconcileSuccess"`
	if failure != "" {
		synced = fmt.Sprintf(`"status": "False", "reason": "ReconcileError", "message": %q`, failure)
	}
	env.Must(env.Client.Status().Patch(env.T.Context(), env.disk, client.RawPatch(types.MergePatchType, fmt.Appendf(nil,
		`{"status": {"conditions": [{"type": "Ready", "status": "True"}, {"type": "Synced", "observedGeneration": %d, %s}]}}`,
		env.Get(env.disk).GetGeneration(), synced))))
}

func (env healthEnv) waitHealthy(objects ...*unstructured.Unstructured) {
	env.T.Helper()
	for _, obj := range objects {
		env.WaitCondition(obj, "Healthy", "True", "ResourcesHealthy")
	}
}

func (env healthEnv) waitFailing(obj *unstructured.Unstructured, message string) {
	env.T.Helper()
	env.Eventually("Healthy=False with "+message, func() (bool, string) {
		c := env.Condition(obj, "Healthy")
		return c["status"] == "False" && c["message"] == message, fmt.Sprint(c)
	})
}

// watchCreation watches the future object "app". It first waits until the test's Compositions have
// revisions, because an XR reports a failure while the operator's cache lacks its Composition.
func watchCreation(env *framework.Env, kind schema.GroupVersionKind) *statuswatch.Watch {
	env.T.Helper()
	var compositions v1.CompositionList
	env.Must(env.Client.List(env.T.Context(), &compositions))
	for _, c := range compositions.Items {
		if !strings.Contains(c.Name, env.Namespace) {
			continue
		}
		env.Eventually("a revision of "+c.Name, func() (bool, string) {
			var revisions v1.CompositionRevisionList
			err := env.Client.List(env.T.Context(), &revisions, client.MatchingLabels{v1.LabelCompositionName: c.Name})
			return len(revisions.Items) > 0, fmt.Sprint("none; error: ", err)
		})
	}
	return statuswatch.Start(env, env.Object(kind, "app"))
}

// hasCondition accepts a version whose condition has the status for the current generation, as
// kubectl wait does, and whose message contains the text.
func hasCondition(conditionType, status, text string) func(statuswatch.Version) bool {
	return func(v statuswatch.Version) bool {
		c := framework.FindCondition(v.Unstructured, conditionType)
		return c["status"] == status && c["observedGeneration"] == v.GetGeneration() && strings.Contains(fmt.Sprint(c["message"]), text)
	}
}

func TestHealthNamesAFailedUpdateAtEveryLevel(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newHealthEnv(t, framework.XTeamKind)
		claim := env.CreateXR(framework.TeamKind, "team", map[string]any{"size": "large"})
		env.provide("large", "")
		xr, nested := (&claimtest.Env{Env: env.Env}).XROf(claim), env.Object(framework.ClusterAppKind, env.Namespace)
		nested.SetNamespace("")
		env.waitHealthy(claim, xr, nested)

		env.MergePatch(claim, `{"spec": {"size": "small"}}`)
		env.provide("small", "account 4711 cannot shrink disks")
		path := "ClusterApp/" + env.Namespace + " > Gadget/disk"
		env.waitFailing(nested, "account 4711 cannot shrink disks (ReconcileError at Gadget/disk)")
		env.waitFailing(xr, "account 4711 cannot shrink disks (ReconcileError at "+path+")")
		env.waitFailing(claim, "ReconcileError at XTeam/"+xr.GetName()+" > "+path)
		env.WaitReady(claim, xr, nested)
		if visible := fmt.Sprint(env.Field(claim, "status"), env.Events()); strings.Contains(visible, "shrink") {
			t.Errorf("the tenant can read the provider's message: %s", visible)
		}

		// Half of the messages differ in a request ID, and the others in their wording.
		watches := []*statuswatch.Watch{statuswatch.Start(env.Env, nested), statuswatch.Start(env.Env, xr), statuswatch.Start(env.Env, claim)}
		for i := range 50 {
			env.provide("small", fmt.Sprintf("request %d failed", i))
			env.provide("small", "n"+strings.Repeat("o", i))
		}
		env.Settle()
		env.provide("small", "")
		var writes int
		for _, w := range watches {
			writes += len(w.Until("the recovery", hasCondition("Healthy", "True", ""))) - 1
		}
		if writes > 5 {
			t.Errorf("100 provider messages caused %d writes, want at most 5", writes)
		}
	})
}

func TestHealthIsCurrentOnlyForAGenerationThatSucceeded(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for applied, composed := range map[schema.GroupVersionKind]schema.GroupVersionKind{framework.AppKind: framework.AppKind, framework.TeamKind: framework.XTeamKind} {
		t.Run(applied.Kind, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := newHealthEnv(t, composed)
				watch := watchCreation(env.Env, applied)
				// expect checks that the versions with the size are InProgress until done accepts one.
				expect := func(size string, done func(statuswatch.Version) bool, want kstatus.Status) {
					t.Helper()
					isEarlier := func(v statuswatch.Version) bool { return v.Object["spec"].(map[string]any)["size"] != size }
					versions := slices.DeleteFunc(watch.Until(size, func(v statuswatch.Version) bool { return !isEarlier(v) && done(v) }), isEarlier)
					for i, v := range versions {
						if last := i == len(versions)-1; last && v.Status != want || !last && v.Status != kstatus.InProgressStatus {
							t.Errorf("size %s: version %d of %d: %s", size, i+1, len(versions), v)
						}
						if size == "fatal" && (hasCondition("Synced", "True", "")(v) || hasCondition("Ready", "True", "")(v)) ||
							size != "fatal" && hasCondition("Synced", "False", "")(v) {
							t.Errorf("size %s: wrong conditions: %s", size, v)
						}
					}
				}
				obj := env.CreateXR(applied, "app", map[string]any{"size": "created"})
				for _, size := range []string{"created", "edited", "fatal", "repaired", "rejected", "accepted"} {
					env.MergePatch(obj, `{"spec": {"size": %q}}`, size)
					if size == "fatal" {
						expect(size, hasCondition("Synced", "False", ""), kstatus.FailedStatus)
						if status := fmt.Sprint(env.Field(obj, "status")); strings.Contains(status, "no such size") != (applied == composed) {
							t.Errorf("only the XR must have the function's message: %s", status)
						}
						continue
					}
					expect(size, hasCondition("Healthy", "Unknown", "Gadget/disk"), kstatus.InProgressStatus)
					if size == "rejected" {
						env.provide(size, "account 4711 is over quota")
						expect(size, hasCondition("Healthy", "False", "Gadget/disk"), kstatus.InProgressStatus)
						if status := fmt.Sprint(env.Field(obj, "status")); strings.Contains(status, "quota") {
							t.Errorf("the tenant can read the provider's message: %s", status)
						}
						continue
					}
					env.provide(size, "")
					expect(size, hasCondition("Healthy", "True", ""), kstatus.CurrentStatus)
				}

				env.MergePatch(obj, `{"metadata": {"annotations": {%q: "true"}}}`, v1.AnnotationPaused)
				if versions := watch.Until("the pause", hasCondition("Synced", "False", "paused")); versions[len(versions)-1].Status != kstatus.CurrentStatus {
					t.Errorf("a pause changed the result: %v", versions)
				}
				env.MergePatch(obj, `{"spec": {"size": "paused"}}`)
				for _, v := range watch.Until("the edit", hasCondition("Synced", "False", "paused")) {
					if v.Status != kstatus.InProgressStatus {
						t.Errorf("an edit during a pause is not InProgress: %s", v)
					}
				}
				env.MergePatch(obj, `{"metadata": {"annotations": {%q: null}}}`, v1.AnnotationPaused)
			})
		})
	}
}

// The response to the operator's write of resourceRefs then has a generation that the pipeline has not seen.
func TestHealthIgnoresAnEditThatArrivesDuringThePipeline(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		edited := make(chan struct{})
		called := make(chan struct{}, 1)
		env, _ := scenario.NewApp(t, "slow", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			select {
			case called <- struct{}{}:
			default:
			}
			select {
			case <-edited:
			case <-t.Context().Done():
			}
			return claimtest.Compose(req)
		})
		watch := watchCreation(env, framework.AppKind)
		xr := env.CreateXR(framework.AppKind, "app", map[string]any{"composeIn": env.Namespace})
		env.Eventually("a call", func() (bool, string) { return len(called) > 0, "none" })
		env.MergePatch(xr, `{"spec": {"fatal": true}}`)
		close(edited)
		for _, v := range watch.Until("the failure", hasCondition("Stalled", "True", "broken")) {
			if v.Status == kstatus.CurrentStatus || hasCondition("Synced", "True", "")(v) {
				t.Errorf("the failing edit was reported as a success: %s", v)
			}
		}

		// A function that lacks a required resource may only be waiting for it.
		env.MergePatch(xr, `{"spec": {"settings": "absent"}}`)
		watch.Until("the wait", hasCondition("Reconciling", "True", "broken"))
	})
}

func TestHealthOfAClaimFailsASyncOnlyForAFailedEdit(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		claim := env.CreateClaim("db", map[string]any{"compositionRef": claimtest.Named("absent")})
		env.WaitCondition(claim, "Synced", "Unknown", "CompositeFailed")
		env.Merge(claim, `spec: {compositionRef: {name: %s}}`, env.Namespace)
		env.WaitReady(claim)
		env.Merge(claim, `spec: {compositionRef: {name: absent}}`)
		env.WaitCondition(claim, "Synced", "False", "CompositeFailed")
	})
}

// Until the cache has observed the edit, its XR is still Synced for the previous spec.
func TestClaimReportsAFailedEditWhileItsXRsWatchLags(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		claim := env.CreateClaim("db", map[string]any{"size": "s"})
		env.WaitReady(claim)
		env.Settle()
		watch := statuswatch.Start(env.Env.Env, claim)
		lag := env.Cluster.Operator.Proxy.Inject(faults.Fault{Lag: 2 * time.Second, On: faults.Resource(env.XRKind.Group, "xteams")})
		t.Cleanup(lag.Heal)

		env.Merge(claim, `spec: {fatal: true}`)
		watch.Until("the edit to reach the XR", hasCondition("Synced", "Unknown", "Waiting for XR"))
		// This label triggers a reconcile of the claim, but is not applied to the XR.
		env.Merge(claim, `metadata: {labels: {app.kubernetes.io/instance: shop}}`)
		for _, v := range watch.Until("the failure", hasCondition("Synced", "False", "failed to reconcile")) {
			if hasCondition("Synced", "True", "")(v) {
				t.Errorf("the failing edit was reported as a success: %s", v)
			}
		}
	})
}

func TestHealthIsPendingDuringTheFirstListOfAKind(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env, _ := scenario.NewApp(t, "declared", framework.FromSpecFunction)
		xrd := installation.Definition(env.Namespace+".example.org", "Slow", v1.ScopeNamespaced, framework.OpenSchema)
		delay := env.Cluster.Operator.Proxy.Inject(faults.Fault{Delay: time.Hour, On: faults.Resource(xrd.Spec.Group, "slows")})
		env.Create(xrd)
		t.Cleanup(delay.Heal)
		env.Eventually("the first list", func() (bool, string) { return delay.Hits() > 0, "none" })

		watch := watchCreation(env, framework.AppKind)
		env.CreateXR(framework.AppKind, "app", env.ParseYAML(`{resources: {slow: {apiVersion: %s/v1, kind: Slow, spec: {}}}}`, xrd.Spec.Group))
		for _, v := range watch.Until("the wait", hasCondition("Synced", "Unknown", "first list")) {
			if v.Status != kstatus.InProgressStatus || hasCondition("Synced", "False", "")(v) || hasCondition("Healthy", "False", "")(v) {
				t.Errorf("waiting was not reported as such: %s", v)
			}
		}
	})
}

func TestHealthFollowsTheXRD(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for name, tc := range map[string]struct {
		status string
		owned  bool
	}{
		"own generation":   {`"properties": {"observedGeneration": {"type": "string", "default": "own"}}`, true},
		"validated status": {`"x-kubernetes-validations": [{"rule": "has(self.conditions)"}]`, false},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := newHealthEnv(t)
				claims := claimtest.Env{Env: env.Env}
				xrd := claimtest.XRD(env.Namespace+".example.org", "Disk")
				xrd.Spec.Versions[0].Schema.OpenAPIV3Schema.Raw = fmt.Appendf(nil,
					`{"properties": {"spec": {"properties": {"size": {"type": "string"}}}, "status": {%s}}}`, tc.status)
				kind := xrd.GetCompositeGroupVersionKind()
				env.Create(claimtest.Composition(xrd.Name, kind, env.FunctionName("disks")))
				env.Create(xrd)
				claims.WaitOffered(xrd)
				claim := env.CreateXR(kind.GroupVersion().WithKind("Disk"), "disk", map[string]any{"size": "s"})
				env.provide("s", "over quota")
				xr := claims.XROf(claim)
				leaf := "ReconcileError at XDisk/" + xr.GetName() + " > Gadget/disk"
				env.waitFailing(claim, leaf)
				for _, obj := range []*unstructured.Unstructured{claim, xr} {
					var want any = "own"
					if !tc.owned {
						want = env.Get(obj).GetGeneration()
					}
					claims.WaitField(obj, want, "status", "observedGeneration")
				}

				env.MergePatch(xrd, `{"metadata": {"annotations": {%q: "true"}}}`, v1.AnnotationHealthMessages)
				env.waitFailing(claim, "over quota ("+leaf+")")
				env.MergePatch(xrd, `{"metadata": {"annotations": {%q: null}}}`, v1.AnnotationHealthMessages)
				env.waitFailing(claim, leaf)
			})
		})
	}
}

func sizedBucket(env holdtest.Fixture, size string) map[string]any {
	return map[string]any{"db": env.Provider.Manifest(buckettest.BucketKind, "db", "", map[string]any{"forProvider": map[string]any{"size": size}})}
}

func TestHealthIsUnknownDuringTheErrorsOfACreation(t *testing.T) {
	t.Parallel()
	for name, async := range map[string]bool{"synchronous": false, "asynchronous": true} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.New(t, framework.AppKind, "")
				if async {
					env.Provider.SetAsync(100 * time.Millisecond)
				}
				env.Provider.FailCreations(1000)
				watch := watchCreation(env.Env, framework.AppKind)
				env.Create(env.Composite("app", sizedBucket(env, "small")))
				versions := watch.Until("the cause", hasCondition("Healthy", "Unknown", "ReconcileError at Bucket/db"))
				env.Provider.FailCreations(0)
				versions = append(versions, watch.Until("the creation", hasCondition("Healthy", "True", ""))...)
				if slices.ContainsFunc(versions, hasCondition("Healthy", "False", "")) {
					t.Errorf("the XR failed during the creation: %v", versions)
				}
			})
		})
	}
}

func TestHealthDoesNotRecoverDuringTheRetryOfAnUpdate(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "")
		x := env.Start(sizedBucket(env, "small"), "db")
		env.Provider.Reject("size", "tiny")
		env.Desire(x, sizedBucket(env, "tiny"))
		env.WaitConditionMessage(x, "Healthy", "ReconcileError at Bucket/db")

		env.Provider.RejectAfter("size", "huge", time.Second)
		env.Desire(x, sizedBucket(env, "huge"))
		env.WaitConditionMessage(env.Managed("db"), "LastAsyncOperation", "huge")
		watch, retrying := statuswatch.Start(env.Env, x), hasCondition("Healthy", "Unknown", "AsyncUpdateFailure at Bucket/db")
		watch.Until("a retry", retrying)
		versions := slices.Concat(watch.Until("its failure", hasCondition("Healthy", "False", "")), watch.Until("the next retry", retrying))
		if slices.ContainsFunc(versions, hasCondition("Healthy", "True", "")) {
			t.Errorf("a retry counted as a recovery: %v", versions)
		}

		env.Desire(x, sizedBucket(env, "small"))
		env.WaitHealthy(x)
	})
}
