// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

const (
	// Most scenarios use the smallest --max-decoded-object-bytes, because objects of the shipped size are slow to simulate.
	shippedLimit, smallLimit = 16 << 20, 1 << 20
	// overLimit is the number of createBallast's objects that exceeds the limit of a reconcile.
	overLimit = 9
)

// waitRefused waits until the XR reports the limit of a reconcile that derives from that of an object.
func waitRefused(env *framework.Env, x *unstructured.Unstructured, objectLimit int64, words ...string) {
	env.T.Helper()
	env.WaitSyncError(x, append(words, fmt.Sprintf("more than %d MiB", 8*objectLimit>>20), "--max-decoded-object-bytes")...)
}

// createBallast creates custom resources that each take 94% of the limit when decoded, and little as JSON. change may be nil.
func createBallast(env *framework.Env, count int, objectLimit int64, change func(*unstructured.Unstructured)) (ballast []*unstructured.Unstructured) {
	env.T.Helper()
	kind := scenario.InstallKind(env, env.Namespace+".example.org", "Ballast", extv1.NamespaceScoped)
	var chain any = int64(0)
	for range 10 {
		chain = map[string]any{"a": chain}
	}
	for i := range count {
		obj := env.Object(kind, "ballast-"+strconv.Itoa(i))
		obj.SetLabels(map[string]string{"pool": env.Namespace})
		obj.Object["spec"] = map[string]any{"items": slices.Repeat([]any{chain}, int(objectLimit/3830))}
		if change != nil {
			change(obj)
		}
		env.Must(env.Client.Create(env.T.Context(), obj))
		ballast = append(ballast, env.Object(kind, obj.GetName()))
	}
	return ballast
}

func referencesTo(objects []*unstructured.Unstructured) (refs []any) {
	for _, o := range objects {
		refs = append(refs, map[string]any{"apiVersion": o.GetAPIVersion(), "kind": o.GetKind(), "name": o.GetName()})
	}
	return refs
}

// listFirst puts the objects before the XR's own resources in its resourceRefs.
func listFirst(env *framework.Env, x *unstructured.Unstructured, objects []*unstructured.Unstructured) {
	env.T.Helper()
	path := []string{"spec", "crossplane", "resourceRefs"}
	framework.Update(env, x, func(x *unstructured.Unstructured) {
		own, _, _ := unstructured.NestedSlice(x.Object, path...)
		env.Must(unstructured.SetNestedSlice(x.Object, append(referencesTo(objects), own...), path...))
	})
}

// setObjectLimit restarts the operator with another --max-decoded-object-bytes until the test ends.
func setObjectLimit(env *framework.Env, bytes int64) {
	set := func(bytes int64) {
		env.Cluster.Operator.Configure(func(o *app.Options) { o.MaxDecodedObjectBytes = bytes })
	}
	set(bytes)
	env.T.Cleanup(func() { set(shippedLimit) })
}

func TestXRThatListsTooMuchIsRefusedUntilItFits(t *testing.T) {
	for name, tc := range map[string]struct {
		limit  int64
		remedy func(*framework.Env, []*unstructured.Unstructured)
	}{
		"DeletedObject": {shippedLimit, func(env *framework.Env, ballast []*unstructured.Unstructured) { env.Delete(ballast[0]) }},
		"RaisedLimit":   {smallLimit, func(env *framework.Env, _ []*unstructured.Unstructured) { setObjectLimit(env, 2*smallLimit) }},
		"NoLimit":       {smallLimit, func(env *framework.Env, _ []*unstructured.Unstructured) { setObjectLimit(env, 0) }},
	} {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				env := holdtest.New(t, framework.AppKind, "0s")
				if tc.limit != shippedLimit {
					setObjectLimit(env.Env, tc.limit)
				}
				x := env.Start(map[string]any{"db": env.Database("db"), "cache": env.Cache("cache")}, "db")
				cache := env.Managed("cache")
				ballast := createBallast(env.Env, overLimit, tc.limit, nil)

				listFirst(env.Env, x, ballast)
				waitRefused(env.Env, x, tc.limit)
				env.WaitCondition(x, commonv1.TypeStalled, "True", commonv1.ReasonLimitExceeded)
				env.Omit("cache")
				env.Settle()
				env.ExpectIntact(cache)

				tc.remedy(env.Env, ballast)
				env.Eventually("the omitted resource to be deleted", env.Gone(cache))
				env.WaitHealthy(x)
				env.ExpectData("db")
			})
		})
	}
}

func TestObjectsThatNameAnXRAsTheirOwnerCountTowardItsLimit(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := withPolicy(t, framework.AppKind, v1.DeletionForeground)
		setObjectLimit(env.Env, smallLimit)
		x := env.Start(map[string]any{"cache": env.Cache("cache")})
		ballast := createBallast(env.Env, overLimit, smallLimit, func(obj *unstructured.Unstructured) {
			obj.SetLabels(map[string]string{v1.LabelComposite: x.GetName()})
			obj.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(x, env.Kind)})
		})
		env.Settle()
		listFirst(env.Env, x, ballast[:1]) // The XR then searches for the objects whose references it may have lost.
		waitRefused(env.Env, x, smallLimit)

		env.Delete(x)
		env.Eventually("the deletion of its objects", env.Gone(ballast[0]))
		env.Eventually("the XR's deletion", env.Gone(x))
	})
}

func TestXROverTheReadLimitKeepsThePasswordsOfAnOrphanedDatabase(t *testing.T) {
	label.Mark(t, label.Long)
	for _, policy := range []v1.DeletionPolicy{"", v1.DeletionForeground, v1.DeletionPipeline} {
		t.Run(fmt.Sprint("policy=", policy), func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				env := withPolicy(t, framework.RestorableKind, policy)
				setObjectLimit(env.Env, smallLimit)
				x := env.Start(map[string]any{"db": env.Instance("connection")}, "db")
				db, secrets := env.Managed("db"), env.Secrets("connection", "master")
				listFirst(env.Env, x, createBallast(env.Env, overLimit, smallLimit, nil))
				waitRefused(env.Env, x, smallLimit)

				t.Log("Only the teardown can learn that the Secrets must stay.")
				env.ConfirmDeletion(x)
				env.Cluster.Operator.RestartAfter(func() {
					env.MergePatch(db.DeepCopy(), `{"spec":{"managementPolicies":["Observe","Create","Update","LateInitialize"]}}`)
					env.Must(env.Client.Delete(t.Context(), x))
				})
				if policy == v1.DeletionPipeline {
					t.Log("The pipeline may have to save data, so the operator does not bypass it.")
					env.Settle()
					waitRefused(env.Env, x, smallLimit, "Background")
					env.ExpectIntact(db)
					env.Must(env.Client.Status().Patch(t.Context(), x.DeepCopy(),
						client.RawPatch(types.MergePatchType, []byte(`{"status":{"crossplane":{"deletionPolicy":"Background"}}}`))))
				}
				env.Eventually("the XR's deletion", env.Gone(x))
				env.Eventually("the Bucket's deletion", env.Gone(db))
				env.WaitDetached(secrets...)
				env.ExpectData("db")
			})
		})
	}
}

func TestXROverTheReadLimitCountsItsProtectedData(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "")
		setObjectLimit(env.Env, smallLimit)
		x := env.Start(map[string]any{"cache": env.Cache("cache")}, "cache")
		listFirst(env.Env, x, createBallast(env.Env, overLimit, smallLimit, nil))
		waitRefused(env.Env, x, smallLimit)

		env.ProtectNamespace(env.Namespace)
		env.Eventually("the newly protected resource to be counted", func() (bool, string) {
			data := xr.Of(env.Get(x)).Records().ProtectedData
			return data.Count == 1, fmt.Sprint(data)
		})
	})
}

// selectPool selects the objects of its input's kind with the label pool=spec.pool, and sets status.value to
// their number. With spec.joins, it composes one more.
func selectPool(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	var in struct{ Selects metav1.TypeMeta }
	if err := respond.Input(req, &in); err != nil {
		return nil, err
	}
	rsp := respond.To(req)
	respond.Ready(rsp, fnv1.Ready_READY_TRUE)
	spec, _ := respond.Observed(req)["spec"].(map[string]any)
	pool, _ := spec["pool"].(string)
	respond.Require(rsp, "pool", respond.Selector{
		APIVersion: in.Selects.APIVersion, Kind: in.Selects.Kind, Namespace: functions.XR(req).Namespace, Labels: map[string]string{"pool": pool},
	})
	members, _ := respond.Required(req, "pool")
	respond.Status(rsp, map[string]any{"value": strconv.Itoa(len(members))})
	if spec["joins"] != nil {
		member := map[string]any{"apiVersion": in.Selects.APIVersion, "kind": in.Selects.Kind}
		member["metadata"] = map[string]any{"labels": map[string]any{"pool": pool}}
		respond.Desire(rsp, "member", member, fnv1.Ready_READY_TRUE)
	}
	return rsp, nil
}

func selectStep(env *framework.Env, apiVersion, kind string) v1.PipelineStep {
	return framework.Step(env.FunctionName("pool"), map[string]any{"selects": map[string]any{"apiVersion": apiVersion, "kind": kind}})
}

// createLargeSecrets creates a pool that exceeds the limit of a reconcile under smallLimit.
func createLargeSecrets(env *framework.Env) {
	for i := range 12 {
		secret := env.PlainSecret("large-"+strconv.Itoa(i), map[string]string{"value": strings.Repeat("x", 600<<10)})
		secret.Labels = map[string]string{"pool": env.Namespace}
		env.Create(secret)
	}
}

func TestSelectedSecretsCountTowardTheReadLimit(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := framework.New(t)
		setObjectLimit(env, smallLimit)
		env.ServeFunction("pool", selectPool)
		env.CreateComposition(framework.AppKind, selectStep(env, "v1", "Secret"))
		x := env.CreateXR(framework.AppKind, "app", map[string]any{"pool": env.Namespace})
		env.WaitReady(x)

		env.MergePatch(x, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
		env.Settle()
		createLargeSecrets(env)
		env.Settle()
		t.Log("The former selector, with which the first request would be seeded, does not keep the XR over the limit.")
		env.MergePatch(x, `{"metadata":{"annotations":{%q:null}},"spec":{"pool":"empty"}}`, v1.AnnotationPaused)
		env.Settle()
		env.WaitCondition(x, commonv1.TypeSynced, "True", commonv1.ReasonReconcileSuccess)

		env.SetSpecFields(x, map[string]any{"pool": env.Namespace})
		waitRefused(env, x, smallLimit, `requirement "pool"`)
	})
}

func TestReadsDuringATurnCountTowardTheReadLimit(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := framework.New(t)
		setObjectLimit(env, smallLimit)
		env.ServeFunction("pool", selectPool)
		ballast := createBallast(env, overLimit, smallLimit, nil)
		env.CreateComposition(framework.AppKind, selectStep(env, ballast[0].GetAPIVersion(), ballast[0].GetKind()))
		x := env.CreateXR(framework.AppKind, "app", map[string]any{"pool": env.Namespace})
		env.Eventually("the encoded selection to fit", env.HasField(x, strconv.Itoa(overLimit), "status", "value"))

		env.SetSpecFields(x, map[string]any{"joins": true})
		waitRefused(env, x, smallLimit)
		env.Delete(ballast[0])
		env.WaitCondition(x, commonv1.TypeSynced, "True", commonv1.ReasonReconcileSuccess)
	})
}

func TestPreviewHasTheReadLimitOfAReconcile(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := rollouttest.New(framework.New(t))
		setObjectLimit(env.Env, smallLimit)
		env.ServeFunction("pool", selectPool)
		env.Define(framework.AppKind, selectStep(env.Env, "v1", "ServiceAccount"))
		x := env.CreateXR(framework.AppKind, "app", map[string]any{"pool": env.Namespace})
		env.WaitReady(x)
		env.Govern("maxInFlight: 1")

		t.Log("This selection exceeds the limit only if it is decoded at once.")
		ballast := createBallast(env.Env, overLimit, smallLimit, nil)
		env.Retarget(func() { env.SetStep(selectStep(env.Env, ballast[0].GetAPIVersion(), ballast[0].GetKind())) })
		env.Wait(v1alpha1.ReasonRolloutComplete)
		env.Eventually("the selection", env.HasField(x, strconv.Itoa(overLimit), "status", "value"))
		revision := env.SettledRevision(x)

		createLargeSecrets(env.Env)
		env.Retarget(func() { env.SetStep(selectStep(env.Env, "v1", "Secret")) })
		env.Wait(v1alpha1.ReasonTooManyFailures, v1alpha1.ReasonPreviewFailed, "8 MiB")
		if got := env.SettledRevision(x); got != revision {
			t.Errorf("the XR has moved to %s", got)
		}
	})
}

func TestLargeReconcilesRunOneAfterAnotherWhileOtherXRsGoOn(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := framework.New(t)
		var running atomic.Int64
		hung := make(chan struct{})
		env.ServeFunction("reader", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			if spec, _ := respond.Observed(req)["spec"].(map[string]any); spec["hangs"] != nil {
				defer running.Add(-1)
				if n := running.Add(1); n > 1 {
					t.Errorf("%d of one tenant's largest reconciles run at once", n)
				}
				select {
				case <-hung:
				case <-time.After(time.Minute):
				}
			}
			return framework.ReaderFunction(req)
		})
		env.CreateComposition(framework.AppKind, framework.Step("reader", nil))
		refs := referencesTo(createBallast(env, 3, shippedLimit, nil))
		var large []*unstructured.Unstructured
		for i := range 3 {
			x := env.XRObject(framework.AppKind, "large-"+strconv.Itoa(i), map[string]any{"hangs": true})
			env.Must(unstructured.SetNestedSlice(x.Object, refs, "spec", "crossplane", "resourceRefs"))
			env.Create(x)
			large = append(large, x)
		}
		env.Eventually("a large reconcile to hang", func() (bool, string) { return running.Load() > 0, "none" })
		env.WaitReady(env.CreateXR(framework.AppKind, "small", nil))
		for _, x := range large {
			if c := env.Condition(x, commonv1.TypeSynced); strings.Contains(fmt.Sprint(c["message"]), "its turn") {
				t.Errorf("%s reports its wait as a failure: %v", x.GetName(), c)
			}
		}
		close(hung)
		env.WaitReady(large...)
	})
}
