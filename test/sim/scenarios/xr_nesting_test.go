// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// tooDeep is the first level with more than eight ancestors. The root is level 0.
const tooDeep = 9

// A recursion has a Composition whose XRs each compose a ConfigMap and the next level, as an XR or a claim.
type recursion struct {
	*framework.Env

	kind        schema.GroupVersionKind // of the levels
	composition *v1.Composition
}

func newRecursion(t *testing.T, kind schema.GroupVersionKind, policy v1.DeletionPolicy) *recursion {
	t.Helper()
	r := &recursion{Env: framework.New(t), kind: kind}
	r.ServeFunction("nest", r.compose)
	if kind == framework.TeamKind {
		kind = framework.XTeamKind
	}
	r.composition = r.CreateComposition(kind, framework.Step("nest", nil))
	if policy != "" {
		r.MergePatch(r.composition, `{"spec":{"deletionPolicy":%q}}`, policy)
	}
	return r
}

// compose stops at the input's last level, if it has one. The length of spec.value is the level of an XR.
func (r *recursion) compose(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	x := &unstructured.Unstructured{Object: respond.Observed(req)}
	if x.GetDeletionTimestamp() != nil {
		return rsp, nil
	}
	value, _, _ := unstructured.NestedString(x.Object, "spec", "value")
	level := len(value)
	if req.GetInput().GetFields()["omitData"] == nil {
		respond.Desire(rsp, "data", r.data(level).Object, fnv1.Ready_READY_TRUE)
	}
	if last, ok := req.GetInput().GetFields()["last"]; !ok || level < int(last.GetNumberValue()) {
		next := r.level(level + 1)
		next.Object["spec"] = map[string]any{"value": value + "+"}
		r.selectComposition(next, r.composition.Name)
		respond.Desire(rsp, "next", next.Object, fnv1.Ready_READY_TRUE)
	}
	return rsp, nil
}

func (r *recursion) selectComposition(obj *unstructured.Unstructured, name string) {
	path := []string{"spec", "crossplane", "compositionRef", "name"}
	if r.kind == framework.TeamKind {
		path = []string{"spec", "compositionRef", "name"}
	}
	_ = unstructured.SetNestedField(obj.Object, name, path...) // The spec is a map.
}

func (r *recursion) level(n int) *unstructured.Unstructured {
	return r.Object(r.kind, fmt.Sprint("level-", n))
}

func (r *recursion) data(n int) *unstructured.Unstructured {
	return r.Object(scenario.ConfigMapKind, fmt.Sprint("data-", n))
}

func (r *recursion) setInput(input map[string]any) {
	framework.Update(r.Env, r.composition, func(c *v1.Composition) { c.Spec.Pipeline[0] = framework.Step(r.FunctionName("nest"), input) })
}

// start creates the root, and returns it.
func (r *recursion) start() *unstructured.Unstructured {
	root := r.level(0)
	r.selectComposition(root, r.composition.Name)
	r.Create(root)
	return root
}

// waitStopped waits until the XR of the level reports the recursion.
func (r *recursion) waitStopped(level int) {
	r.T.Helper()
	x := r.level(level)
	if r.kind == framework.TeamKind {
		name := ""
		r.Eventually("the claim's XR", func() (bool, string) {
			name, _ = r.Field(x, "spec", "resourceRef", "name").(string)
			return name != "", "the claim is not bound"
		})
		x = r.Object(framework.XTeamKind, name)
		x.SetNamespace("")
	}
	r.WaitSyncError(x, r.composition.Name, "more than 8 of the XRs above")
}

func (r *recursion) expectNoLevelBelow(level int) {
	r.T.Helper()
	r.Settle()
	for _, obj := range []*unstructured.Unstructured{r.data(level), r.level(level + 1)} {
		if gone, observed := r.Gone(obj)(); !gone {
			r.T.Error(observed)
		}
	}
}

func TestCompositionThatNestsItselfStopsAndCanBeDeleted(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for name, tc := range map[string]struct {
		kind   schema.GroupVersionKind
		policy v1.DeletionPolicy
	}{
		"Background": {kind: framework.AppKind},
		"Foreground": {framework.AppKind, v1.DeletionForeground},
		"Pipeline":   {framework.AppKind, v1.DeletionPipeline},
		"Claims":     {kind: framework.TeamKind},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				r := newRecursion(t, tc.kind, tc.policy)
				r.MergePatch(r.composition, `{"metadata":{"annotations":{%q:"0s"}}}`, v1.AnnotationDeletionGracePeriod)
				root := r.start()
				r.waitStopped(tooDeep)
				r.WaitUID(r.data(tooDeep - 1))
				r.expectNoLevelBelow(tooDeep)

				r.Must(r.DeleteConfirmed(root))
				for level := range tooDeep + 1 {
					r.Eventually("the deletion of each level", r.Gone(r.level(level)))
					r.Eventually("the deletion of its data", r.Gone(r.data(level)))
				}
				r.expectNoLevelBelow(tooDeep)
			})
		})
	}
}

// The function ends one level below the limit, so that an operator without a limit also comes to rest.
func TestCompositionThatNestsTwoCopiesStopsAtAboutAThousandXRs(t *testing.T) {
	if testing.Short() {
		t.Skip("a thousand XRs are too slow for a short run")
	}
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := framework.New(t)
		var composition string
		env.ServeFunction("fork", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp := respond.To(req)
			name := functions.XR(req).Name
			if level := len(name) - 1; level <= tooDeep {
				for _, side := range []string{"l", "r"} {
					child := env.XRObject(framework.AppKind, name+side, framework.ComposedBy(composition))
					respond.Desire(rsp, side, child.Object, fnv1.Ready_READY_TRUE)
				}
			}
			return rsp, nil
		}).CountOnly()
		composition = env.CreateComposition(framework.AppKind, framework.Step("fork", nil)).Name
		env.CreateXR(framework.AppKind, "x", framework.ComposedBy(composition))

		var total, failed int
		env.Eventually("each XR to be reconciled", func() (bool, string) {
			xrs := &unstructured.UnstructuredList{}
			xrs.SetGroupVersionKind(framework.AppKind)
			env.Must(env.Client.List(t.Context(), xrs, client.InNamespace(env.Namespace)))
			total, failed = len(xrs.Items), 0
			for i := range xrs.Items {
				switch synced := framework.FindCondition(&xrs.Items[i], "Synced"); {
				case strings.Contains(fmt.Sprint(synced["message"]), "more than 8 of the XRs above"):
					failed++
				case synced["status"] != "True":
					return false, fmt.Sprint(xrs.Items[i].GetName(), " has ", synced)
				}
			}
			return true, ""
		})
		const leaves = 1 << tooDeep
		if total != 2*leaves-1 || failed != leaves {
			t.Errorf("got %d XRs, of which %d report the recursion, want %d and %d", total, failed, 2*leaves-1, leaves)
		}
	})
}

func TestRecursionEndsWhenTheCompositionIsCorrected(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		r := newRecursion(t, framework.AppKind, "")
		root := r.start()
		r.waitStopped(tooDeep)
		r.setInput(map[string]any{"last": 2})
		r.Eventually("the deletion of the last level", r.Gone(r.level(tooDeep)))
		r.Eventually("the deletion of the fourth level", r.Gone(r.level(3)))
		r.WaitReady(root, r.level(1), r.level(2))
	})
}

func TestRecursionDoesNotGrowWhileAnAncestorIsNotCached(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		r := newRecursion(t, framework.TeamKind, "")
		r.start()
		r.waitStopped(tooDeep)
		var hang *faults.Injection
		r.Cluster.Operator.RestartAfter(func() {
			hang = r.Cluster.Operator.Proxy.Inject(faults.Fault{Hang: true, On: func(req faults.Request) bool {
				return req.Resource == "teams" && req.Name == ""
			}})
			t.Cleanup(hang.Heal)
		})
		r.Consistently("the last level composes nothing", framework.GracePeriod, r.Gone(r.data(tooDeep)))
		if hang.Hits() == 0 {
			t.Error("the operator has not tried to list the claims")
		}
		hang.Heal()
		r.expectNoLevelBelow(tooDeep)
	})
}

func TestXRThatIsNestedTooDeeplyKeepsItsResourcesAndItsTeardown(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		// The root has another Composition at first, so the last level composes its data.
		r := newRecursion(t, framework.AppKind, v1.DeletionPipeline)
		r.MergePatch(r.composition, `{"metadata":{"annotations":{%q:"0s"}}}`, v1.AnnotationDeletionGracePeriod)
		r.setInput(map[string]any{"last": tooDeep})
		other := r.AddComposition(framework.AppKind, "root", framework.Step(r.FunctionName("nest"), nil))
		root := r.CreateXR(framework.AppKind, "level-0", framework.ComposedBy(other))
		last, data := r.level(tooDeep), r.data(tooDeep)
		uid := r.WaitUID(data)

		r.MergePatch(root, `{"spec":{"crossplane":{"compositionRef":{"name":%q}}}}`, r.composition.Name)
		r.Settle()
		r.Reconcile(last)
		r.waitStopped(tooDeep)
		r.setInput(map[string]any{"last": tooDeep, "omitData": true})
		r.Eventually("the level above to delete its data", r.Gone(r.data(tooDeep-1)))
		r.Consistently("the failing XR keeps its data", framework.GracePeriod, r.Intact(data, uid))

		r.Must(r.DeleteConfirmed(root))
		for _, obj := range []*unstructured.Unstructured{data, last, root} {
			r.Eventually("the teardown", r.Gone(obj))
		}
	})
}
