// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package operation

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

const keepAll = "successfulHistoryLimit: 100"

func watching(kind, matchLabels string) string {
	return "watch: {apiVersion: v1, namespace: $NS, kind: " + kind + ", matchLabels: {" + matchLabels + "}}"
}

func (f *fixture) createWatch(name string, spec ...string) object {
	f.T.Helper()
	owner := f.create("WatchOperation", name, spec...)
	f.WaitCondition(owner, "Watching", "True", "WatchActive")
	return owner
}

// watched returns the watched object in a request, or nil.
func watched(req request) object {
	if found, _ := respond.Required(req, opsv1alpha1.RequirementWatchedResource); len(found) > 0 {
		return &unstructured.Unstructured{Object: found[0]}
	}
	return nil
}

// expectRuns waits for the Operation of the last name, and checks the watched names of all. Changes
// are handled in order, so the last name is a marker.
func (f *fixture) expectRuns(owner object, want ...string) {
	f.T.Helper()
	var got []string
	f.Eventually(fmt.Sprint("Operations for ", want), func() (bool, string) {
		got = nil
		for _, op := range f.operationsOf(owner) {
			got = append(got, op.Annotations[opsv1alpha1.AnnotationWatchedName])
		}
		return len(got) >= len(want) && slices.Contains(got, want[len(want)-1]), fmt.Sprint(got)
	})
	slices.Sort(got)
	f.expect("watched objects", got, slices.Sorted(slices.Values(want)))
}

func TestWatchSelection(t *testing.T) {
	f := parallel(t)
	a := f.ConfigMap("a", map[string]string{"color": "red"}, nil)
	f.Create(a)
	f.Create(f.ConfigMap("b", map[string]string{"color": "blue"}, nil))
	f.Create(framework.New(t).ConfigMap("elsewhere", a.Labels, nil))
	owner := f.createWatch("watch", watching("ConfigMap", "color: red"), keepAll, template(plainStep, step("two", "", "")))
	op := f.waitFinished(owner, 1)[0]
	sum := sha256.Sum256(fmt.Appendf(nil, "/v1, Kind=ConfigMap/%s/a/%s/%s", a.Namespace, a.UID, a.ResourceVersion))
	f.expect("name", op.Name, "$NS-watch-"+hex.EncodeToString(sum[:])[:7])
	for suffix, want := range map[string]string{"apiversion": "v1", "kind": "ConfigMap", "namespace": "$NS", "name": "a", "resourceversion": a.ResourceVersion} {
		f.expect(suffix, op.Annotations["ops.crossplane.io/watched-resource-"+suffix], want)
	}
	for _, s := range op.Spec.Pipeline {
		f.expect("requirement", s.Requirements.RequiredResources[0].RequirementName, "ops.crossplane.io/watched-resource")
	}
	f.expect("count", f.Field(owner, "status", "watchingResources"), 1)

	f.patch(a, "metadata: {labels: {color: green}}")
	f.expectRuns(owner, "a", "a")
	f.Delete(a)
	f.patch(owner, "spec: {watch: {matchLabels: {color: blue}}}")
	f.expectRuns(owner, "a", "a", "b")

	f.setPaused(owner, true)
	f.WaitCondition(owner, "Watching", "False", "WatchPaused")
	f.Create(f.ConfigMap("c", map[string]string{"color": "blue"}, nil))
	f.Eventually("the change to be seen", f.HasField(owner, 2, "status", "watchingResources"))
	f.expectRuns(owner, "a", "a", "b")
	f.setPaused(owner, false)
	f.expectRuns(owner, "a", "a", "b", "c")
}

// Operations are also a cluster-scoped kind, for which the namespace is ignored.
func TestWatchIgnoresOwnOperations(t *testing.T) {
	f := parallel(t)
	owner := f.createWatch("watch", "watch: {apiVersion: ops.crossplane.io/v1alpha1, kind: Operation, namespace: ignored, matchLabels: {test: $NS}}",
		"operationTemplate: {metadata: {labels: {test: $NS}}, spec: {"+steps(plainStep)+"}}")
	var want []string
	for _, name := range []string{"a", "b"} {
		op := f.create("Operation", name, steps(plainStep))
		f.waitSucceeded(op)
		f.patch(op, "metadata: {labels: {test: $NS}}")
		want = append(want, op.GetName())
		f.expectRuns(owner, want...)
	}
}

func TestOP8RepeatedDeletion(t *testing.T) {
	f := parallel(t)
	f.handle(func(req request) (response, error) {
		found, present := respond.Required(req, opsv1alpha1.RequirementWatchedResource)
		return &fnv1.RunFunctionResponse{Output: respond.Struct(map[string]any{"empty": present && len(found) == 0})}, nil
	})
	owner := f.createWatch("watch", watching("Secret", ""), keepAll, template(plainStep))
	for i := range 2 {
		secret := f.createLogin("a")
		f.waitFinished(owner, 2*i+1)
		f.Delete(secret)
		f.waitFinished(owner, 2*i+2)
	}
	counts := map[string]int{}
	for _, op := range f.operationsOf(owner) {
		deleted := op.Annotations[opsv1alpha1.AnnotationWatchedResourceVersion] == "ops.crossplane.io/synthetic-deleted"
		counts[fmt.Sprintf("%t %s", deleted, op.Status.Pipeline[0].Output.Raw)]++
	}
	f.expect("deletions and entries", counts, `map[false {"empty":false}:2 true {"empty":true}:2]`)
}

// By default, the informer caches whole ConfigMaps but only the metadata of Secrets.
func TestOP9FixedLabel(t *testing.T) {
	f := parallel(t)
	for _, kind := range []string{"ConfigMap", "Secret"} {
		create := func(name string) object {
			obj := f.Object(corev1.SchemeGroupVersion.WithKind(kind), name)
			obj.SetLabels(map[string]string{"watched": "one"})
			f.Create(obj)
			return obj
		}
		a := create("a")
		owner := f.createWatch(strings.ToLower(kind), watching(kind, "watched: one"), keepAll, template(step("one",
			"desire: {a: {object: {apiVersion: v1, kind: "+kind+", metadata: {namespace: $NS, name: a, labels: {seen: fixed}}}}}", "")))
		f.waitFinished(owner, 2)
		create("marker")
		f.expectRuns(owner, "a", "a", "marker")
		f.waitFinished(owner, 3)
		f.patch(a, "data: {value: YWJj}")
		f.waitFinished(owner, 4)
		create("other-marker")
		f.expectRuns(owner, "a", "a", "a", "marker", "other-marker")
	}
}

// The informer caches more of an XR's managed fields than of other kinds.
func TestOP9FixedLabelOnXR(t *testing.T) {
	f := parallel(t)
	kind := f.DefineKind(framework.Sample)
	f.CreateComposition(kind, framework.Step("capable", map[string]any{"fixture": f.Namespace}))
	a, marker := f.CreateXR(kind, "a", nil), f.CreateXR(kind, "marker", nil)
	f.WaitReady(a, marker)
	typeMeta := fmt.Sprintf("apiVersion: %s, kind: %s", kind.GroupVersion(), kind.Kind)
	owner := f.createWatch("watch", "watch: {"+typeMeta+", namespace: $NS, matchLabels: {watched: one}}", keepAll, template(step("one",
		"desire: {a: {object: {"+typeMeta+", metadata: {namespace: $NS, name: a, labels: {seen: fixed}}}}}", "")))
	f.patch(a, "metadata: {labels: {watched: one}}")
	f.waitFinished(owner, 2)
	f.patch(marker, "metadata: {labels: {watched: one}}")
	f.expectRuns(owner, "a", "a", "marker")
	f.waitFinished(owner, 3)
}

func TestWatchConcurrencyPolicies(t *testing.T) {
	f := parallel(t)
	release := f.blockCalls()
	match := map[string]string{"watched": "one"}
	owner := f.createWatch("watch", watching("ConfigMap", "watched: one"), "concurrencyPolicy: Forbid", template(step("one", desireConfigMap("replaced"), "")))
	f.Create(f.ConfigMap("a", match, nil))
	f.waitCalls(1)
	f.Create(f.ConfigMap("b", match, nil))
	f.Eventually("the change to be seen", f.HasField(owner, 2, "status", "watchingResources"))
	f.expectRuns(owner, "a")
	f.Eventually("the running Operation", f.HasField(owner, "[map[name:"+f.operationsOf(owner)[0].Name+"]]", "status", "runningOperationRefs"))

	f.patch(owner, "spec: {concurrencyPolicy: Replace, operationTemplate: {spec: {retryLimit: 1, "+steps(step("one", fatal, ""))+"}}}")
	f.waitCalls(2)
	f.expectRuns(owner, "b")
	release()
	f.waitFailed(&f.operationsOf(owner)[0])
	f.patch(owner, "spec: {failedHistoryLimit: 0}")
	f.waitFinished(owner, 0)
	f.expect("the replaced Operation's apply", f.Field(f.ConfigMap("replaced", nil, nil), "data"), nil)
}

func TestFailedCreateKeepsItsChangeAndBlocksNoOther(t *testing.T) {
	f := serial(t)
	var healed atomic.Bool
	f.StartOperator(framework.RetryAfter(time.Hour), intercept(func(next http.RoundTripper, req *http.Request) (*http.Response, error) {
		if req.Method == http.MethodPost && !healed.Load() {
			body, _ := req.GetBody()
			if content, _ := io.ReadAll(body); bytes.Contains(content, []byte("unlucky")) {
				return nil, errors.New("injected failure")
			}
		}
		return next.RoundTrip(req)
	}))
	match := map[string]string{"watched": "one"}
	f.Create(f.ConfigMap("unlucky", match, nil))
	owner := f.createWatch("watch", watching("ConfigMap", "watched: one"), template(plainStep))
	f.WaitConditionMessage(owner, "Synced", "injected failure")
	f.waitEvent(owner, "Warning", "CreateOperation")
	f.Create(f.ConfigMap("a", match, nil))
	f.expectRuns(owner, "a")

	healed.Store(true)
	f.Create(f.ConfigMap("b", match, nil))
	f.expectRuns(owner, "a", "unlucky", "b")
	f.WaitCondition(owner, "Synced", "True", "ReconcileSuccess")
}

func TestThousandChanges(t *testing.T) {
	const objects, changes = 10, 100
	f := serial(t)
	f.StartOperator()
	var processed sync.Map // "policy/name" of each final state
	f.handle(func(req request) (response, error) {
		if obj := watched(req); obj != nil && framework.Value([]map[string]any{obj.Object}) == strconv.Itoa(changes) {
			processed.Store(req.GetInput().GetFields()["policy"].GetStringValue()+"/"+obj.GetName(), true)
		}
		return respond.To(req), nil
	})
	for i := range objects {
		f.Create(f.ConfigMap(strconv.Itoa(i), map[string]string{"watched": "one"}, nil))
	}
	owners := map[string]object{}
	for _, policy := range []string{"Allow", "Forbid", "Replace"} {
		owners[policy] = f.createWatch(strings.ToLower(policy), watching("ConfigMap", "watched: one"),
			"successfulHistoryLimit: 1, concurrencyPolicy: "+policy, template(step("one", "policy: "+policy, "")))
	}
	f.Concurrently(objects, func(i int) (err error) {
		for n := 1; n <= changes && err == nil; n++ {
			patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"data":{"value":"%d"}}`, n))
			err = f.Client.Patch(t.Context(), f.ConfigMap(strconv.Itoa(i), nil, nil), patch)
		}
		return err
	})
	for policy, want := range map[string]int{"Allow": objects, "Forbid": objects, "Replace": 1} {
		f.Eventually("the final states under "+policy, func() (bool, string) {
			got := 0
			for i := range objects {
				if _, ok := processed.Load(fmt.Sprint(policy, "/", i)); ok {
					got++
				}
			}
			return got >= want, fmt.Sprint("got ", got)
		})
		f.waitFinished(owners[policy], 1)
	}
}

func TestWatchRecoversAndStops(t *testing.T) {
	f := serial(t)
	f.StartOperator(framework.RetryAfter(time.Hour), func(o *app.Options, _ *rest.Config) { o.SweepInterval = time.Hour })
	f.ExpectForbidden("limitranges")
	f.Create(f.Object(corev1.SchemeGroupVersion.WithKind("LimitRange"), "a"))
	missing := f.create("WatchOperation", "missing", "watch: {apiVersion: late.crosswatch.io/v1, kind: Late}", template(plainStep))
	forbidden := f.create("WatchOperation", "forbidden", watching("LimitRange", ""), template(plainStep))
	f.expectContains(f.WaitCondition(missing, "Watching", "False", "WatchFailed"), "install its CRD")
	f.expectContains(f.WaitCondition(forbidden, "Watching", "False", "WatchFailed"), "limitranges")
	f.waitEvent(missing, "Warning", "EstablishWatched")

	f.Create(framework.LateCRD())
	f.Grant(rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"limitranges"}, Verbs: []string{"get", "list", "watch"}})
	f.WaitCondition(missing, "Watching", "True", "WatchActive")
	f.waitFinished(forbidden, 1)

	// waitCounts waits for the number of watches of LimitRanges, and of their dependents.
	waitCounts := func(want string) {
		t.Helper()
		f.Eventually("the counts "+want, func() (bool, string) {
			cluster := &watchv1alpha1.DependencyWatchStatus{}
			f.Must(client.IgnoreNotFound(f.Client.Get(t.Context(), client.ObjectKey{Name: watchv1alpha1.NameCluster}, cluster)))
			var dependents int64
			for _, k := range cluster.Status.Kinds {
				if k.Kind == "LimitRange" {
					dependents = k.Dependents
				}
			}
			got := fmt.Sprint(strings.Count(fmt.Sprint(cluster.Status.SharedWatches), "LimitRange"), dependents)
			return got == want, got
		})
	}
	second := f.createWatch("second", watching("LimitRange", ""), template(plainStep))
	waitCounts("1 2")
	f.Delete(forbidden)
	waitCounts("1 1")
	f.Delete(second)
	waitCounts("0 0")
}

func TestWatchPolicy(t *testing.T) {
	f := serial(t)
	policy := &unstructured.Unstructured{Object: f.decode(`{apiVersion: crosswatch.io/v1alpha1, kind: WatchPolicy, metadata: {name: $NS},
		spec: {kinds: [{kind: ConfigMap}], ignore: [.data.heartbeat]}}`)}
	f.Create(policy)
	f.StartOperator()
	match := map[string]string{"watched": "one"}
	a, b := f.ConfigMap("a", match, map[string]string{"heartbeat": "first"}), f.ConfigMap("b", match, nil)
	f.Create(a)
	owner := f.createWatch("watch", watching("ConfigMap", "watched: one"), keepAll, template(plainStep))
	f.patch(a, "data: {heartbeat: second}")
	f.Create(b)
	f.expectRuns(owner, "a", "b")

	// A new informer reveals the deletion that happened in between, and repeats nothing.
	f.patch(policy, "spec: {namespaces: [default]}")
	f.WaitConditionMessage(owner, "Watching", "WatchPolicy")
	f.Delete(b)
	f.patch(policy, "spec: {namespaces: null, minInterval: 10m}")
	f.expectRuns(owner, "a", "b", "b")

	// An edit of the WatchOperation does not bypass minInterval.
	f.waitFinished(owner, 3)
	f.Create(f.ConfigMap("c", match, nil))
	f.waitFinished(owner, 4)
	f.Create(f.ConfigMap("d", match, nil))
	f.Eventually("the change to be seen", func() (bool, string) {
		f.patch(owner, "metadata: {annotations: {edit: v"+owner.GetResourceVersion()+"}}")
		f.WaitStable(func() int { return int(f.calls.Load()) })
		return f.HasField(owner, 3, "status", "watchingResources")()
	})
	f.expectRuns(owner, "a", "b", "b", "c")
}
