// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	xrview "github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// The resource "canary" is dropped by the same edit. It is held until the typo is corrected, and its
// deletion then proves that a grace period has passed.
func TestMisspelledKindDeletesNothing(t *testing.T) {
	t.Parallel()
	for name, typo := range map[string]struct {
		schema.GroupVersionKind
		key string
	}{
		"kind":         {framework.GadgetKind.GroupVersion().WithKind("Gadgte"), "db"},
		"group":        {schema.GroupVersionKind{Group: "e2e.crosswtach.io", Version: "v1", Kind: "Gadget"}, "db"},
		"version":      {schema.GroupVersionKind{Group: framework.Group, Version: "v11", Kind: "Gadget"}, "db"},
		"kind and key": {framework.GadgetKind.GroupVersion().WithKind("Gagdet"), "renamed"},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := framework.Parallel(t)
				good := scenario.Script{Name: "good", Resources: scenario.Resources{"db": scenario.NewResource(framework.GadgetKind, "db"), "canary": scenario.NewResource(scenario.ConfigMapKind, "canary")}}
				composition := scenario.ComposeScript(env, framework.AppKind, "typo", good)
				xr := env.CreateXR(framework.AppKind, "xr", framework.ComposedBy(composition.Name))
				db, canary := env.Object(framework.GadgetKind, "db"), env.Object(scenario.ConfigMapKind, "canary")
				uid := env.WaitUID(db)
				env.WaitUID(canary)

				scenario.EditScript(env, composition, scenario.Script{Resources: scenario.Resources{typo.key: scenario.NewResource(typo.GroupVersionKind, "db")}})
				env.WaitSyncError(xr, typo.Kind)
				if message := env.WaitCondition(xr, "DeletionsHeld", "True", "InputsIncomplete"); !strings.Contains(message, "canary") {
					t.Errorf("the condition does not name the undesired resource: %s", message)
				}
				env.Eventually("the misspelled resource to stay", env.Intact(db, uid))

				delete(good.Resources, "canary")
				scenario.EditScript(env, composition, good)
				env.Eventually("the undesired resource to be deleted", env.Gone(canary))
				env.WaitReady(xr)
				env.Eventually("the same object", env.Intact(db, uid))
				waitNothingHeld(env, xr)
			})
		})
	}
}

func TestResourceThatChangesItsGroupKeepsOldObject(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := framework.Parallel(t)
		oldKind, newKind := scenario.PrivateKind(env, "s3", "Bucket", extv1.ClusterScoped), scenario.PrivateKind(env, "s3.m", "Bucket", extv1.NamespaceScoped)
		version := func(name string, r scenario.Resources) scenario.Script {
			return scenario.Script{Name: name, Resources: r}
		}
		composition := scenario.ComposeScript(env, framework.XTeamKind, "bucket", version("named", scenario.Resources{"bucket": scenario.NewResource(oldKind, "imported")}))
		xr := env.Object(framework.XTeamKind, env.Namespace)
		xr.SetNamespace("")
		xr.Object["spec"] = map[string]any{"compositionRef": map[string]any{"name": composition.Name}}
		env.Create(xr)
		oldBucket, newBucket, canary := env.Object(oldKind, "imported"), env.Object(newKind, "imported"), env.Object(scenario.ConfigMapKind, "canary")
		oldUID := env.WaitUID(oldBucket)

		t.Log("The new object gets the old name, and functions observe only the new object")
		moved := scenario.Resources{"bucket": scenario.NewResource(newKind, ""), "canary": scenario.NewResource(scenario.ConfigMapKind, "canary")}
		scenario.EditScript(env, composition, version("new", moved))
		newUID := env.WaitUID(newBucket)
		scenario.WaitRun(env, xr, fmt.Sprintf("new/0/map[bucket:%s canary:ConfigMap]", newKind.GroupKind()))
		waitHeldOnly(env, xr, oldUID)
		if message := env.WaitCondition(xr, "DeletionsHeld", "True", "ResourcesProtected"); !strings.Contains(message, "imported") || !strings.Contains(message, "prune --orphan") {
			t.Errorf("the condition lacks the old object or the remedy: %s", message)
		}
		env.WaitReady(xr)

		t.Log("Reverting the change returns to the old object")
		scenario.EditScript(env, composition, version("old", scenario.Resources{"bucket": scenario.NewResource(oldKind, ""), "canary": moved["canary"]}))
		scenario.WaitRun(env, xr, fmt.Sprintf("old/0/map[bucket:%s canary:ConfigMap]", oldKind.GroupKind()))
		waitHeldOnly(env, xr, newUID)
		env.Eventually("the old object to stay", env.Intact(oldBucket, oldUID))

		t.Log("Dropping the resource later deletes the current object, and keeps the held one as Crossplane does")
		env.Eventually("a grace period to pass", func() (bool, string) {
			deletions := xrview.New(env.Get(xr), true).Records().Deletions
			return len(deletions) == 1 && time.Now().After(deletions[0].DueAt.Time), fmt.Sprint(deletions)
		})
		scenario.EditScript(env, composition, version("none", nil))
		env.Eventually("the current object to be deleted", env.Deleting(oldBucket))
		env.Eventually("the canary to be deleted", env.Gone(canary))
		env.Reconcile(xr)
		env.Eventually("the held object to stay", env.Intact(newBucket, newUID))
		if !metav1.IsControlledBy(env.Get(newBucket), xr) {
			t.Error("the held object is no longer owned")
		}

		t.Log("Deleting it by hand clears the condition")
		env.Delete(newBucket)
		waitNothingHeld(env, xr)
	})
}

func waitHeldOnly(env *framework.Env, xr *unstructured.Unstructured, uid types.UID) {
	env.T.Helper()
	env.Eventually("one held object", func() (bool, string) {
		hold := xrview.New(env.Get(xr), false).OwnHold()
		return hold.Lists(uid) && len(hold.Resources) == 1, fmt.Sprint(hold)
	})
}

func waitNothingHeld(env *framework.Env, xr *unstructured.Unstructured) {
	env.T.Helper()
	env.Eventually("no hold", func() (bool, string) {
		c := env.Condition(xr, "DeletionsHeld")
		return len(c) == 0, fmt.Sprint(c)
	})
}

func TestRenamedKeyKeepsItsObject(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := framework.Parallel(t)
		composition := scenario.ComposeScript(env, framework.AppKind, "rename", scenario.Script{Resources: scenario.Resources{
			"old": scenario.NewResource(framework.GadgetKind, "db"), "canary": scenario.NewResource(scenario.ConfigMapKind, "canary"),
		}})
		xr := env.CreateXR(framework.AppKind, "xr", framework.ComposedBy(composition.Name))
		db, canary := env.Object(framework.GadgetKind, "db"), env.Object(scenario.ConfigMapKind, "canary")
		uid := env.WaitUID(db)
		env.WaitUID(canary)

		scenario.EditScript(env, composition, scenario.Script{Name: "renamed", Resources: scenario.Resources{"new": scenario.NewResource(framework.GadgetKind, "db")}})
		env.Eventually("the undesired resource to be deleted", env.Gone(canary))
		scenario.WaitRun(env, xr, "renamed/0/map[new:Gadget")
		env.Eventually("the same object", env.Intact(db, uid))
	})
}

// nestedApps creates an XR that tells a nested XR whether the required object exists. The nested XR
// composes the Gadget "db" only if it does.
func nestedApps(env *framework.Env, kind, source schema.GroupVersionKind) (child, db *unstructured.Unstructured) {
	env.T.Helper()
	database := scenario.NewResource(framework.GadgetKind, "db")
	database.IfField = "enabled"
	childComposition := scenario.ComposeScript(env, kind, "child", scenario.Script{Resources: scenario.Resources{"db": database}})
	nested := scenario.NewResource(kind, "child")
	nested.Spec, nested.PassSource = framework.ComposedBy(childComposition.Name), true
	parent := scenario.ComposeScript(env, kind, "parent", scenario.Script{Source: source, Resources: scenario.Resources{"child": nested}})
	scenario.CreateSource(env, source)
	env.CreateXR(kind, "parent", framework.ComposedBy(parent.Name))
	return env.Object(kind, "child"), env.Object(framework.GadgetKind, "db")
}

// waitScheduled waits until the XR has found a resource undesired.
func waitScheduled(env *framework.Env, xr *unstructured.Unstructured) {
	env.T.Helper()
	env.Eventually("a scheduled deletion", func() (bool, string) {
		events := strings.Join(env.EventsFor(env.Get(xr)), "\n")
		return strings.Contains(events, "DeletionScheduled"), events
	})
}

func TestBriefGapInAParentsInputDeletesNothing(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := framework.Parallel(t)
		kind := env.DefineKind("Child")
		child, db := nestedApps(env, kind, scenario.ConfigMapKind)
		uid := env.WaitUID(db)

		env.Delete(env.Object(scenario.ConfigMapKind, "source"))
		waitScheduled(env, child)
		scenario.CreateSource(env, scenario.ConfigMapKind)
		env.Eventually("the parent to recover", env.HasField(child, true, "spec", "enabled"))
		env.Reconcile(child)
		env.Eventually("the same object", env.Intact(db, uid))
	})
}

// The WatchPolicy delays the parent's reconcile for the restored object past the grace period.
func TestNestedXRWaitsForThrottledParent(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := framework.Parallel(t)
		source := scenario.PrivateKind(env, "settings", "Source", extv1.NamespaceScoped)
		policy := &v1alpha1.WatchPolicy{
			Name: env.Namespace,
			Spec: v1alpha1.WatchPolicySpec{
				Kinds:       []v1alpha1.KindSelector{{Group: source.Group, Kind: source.Kind}},
				MinInterval: &metav1.Duration{Duration: time.Hour},
			},
		}
		env.Create(policy)
		env.WaitCondition(policy, "Accepted", "True", "PolicyActive")
		child, db := nestedApps(env, framework.AppKind, source)
		// Several round trips must fit into the grace period.
		env.MergePatch(&v1.Composition{Name: "app-child-" + env.Namespace},
			`{"metadata":{"annotations":{%q:"25s"}}}`, v1.AnnotationDeletionGracePeriod)
		uid := env.WaitUID(db)
		parent := env.Object(framework.AppKind, "parent")
		env.WaitReady(parent)

		env.Delete(env.Object(source, "source"))
		env.Eventually("the parent to miss the object", func() (bool, string) {
			env.Reconcile(parent)
			return env.HasField(child, false, "spec", "enabled")()
		})
		waitScheduled(env, child)
		// The parent also reconciles for the child's status, which would reveal the restored object.
		env.Reconcile(child)
		env.Reconcile(parent)
		env.Consistently("the parent's delayed reconciles change nothing", time.Second, env.HasField(child, false, "spec", "enabled"))
		scenario.CreateSource(env, source)
		env.Eventually("the parent to recover", env.HasField(child, true, "spec", "enabled"))
		env.Reconcile(child)
		env.Eventually("the same object", env.Intact(db, uid))
	})
}

func TestNoDeletionWhileWatchIsNotCurrent(t *testing.T) {
	t.Parallel()
	disconnect := func(env *framework.Env, kind schema.GroupVersionKind) (heal func()) {
		outage := env.Cluster.Operator.Proxy.Inject(faults.Fault{On: scenario.WatchesOf(kind), Status: http.StatusServiceUnavailable})
		env.Cluster.Operator.Proxy.Cut(faults.Abruptly, scenario.WatchesOf(kind))
		return outage.Heal
	}
	freeze := func(env *framework.Env, kind schema.GroupVersionKind) (heal func()) {
		env.Cluster.Operator.Proxy.Freeze(scenario.WatchesOf(kind))
		return func() { env.Cluster.Operator.Proxy.Cut(faults.Abruptly, scenario.WatchesOf(kind)) }
	}
	for name, tc := range map[string]struct {
		breakWatch func(*framework.Env, schema.GroupVersionKind) (heal func())
		nested     bool
		cause      string
	}{
		"disconnected":          {disconnect, false, "is disconnected"},
		"open but silent":       {freeze, false, "has not caught up"},
		"watch of a parent XR":  {disconnect, true, "is disconnected"},
		"silent in a parent XR": {freeze, true, "has not caught up"},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := framework.Parallel(t)
				source := scenario.PrivateKind(env, "settings", "Source", extv1.NamespaceScoped)
				xr, db := dependsOnSource(env, source, tc.nested)
				uid := env.WaitUID(db)

				env.Delete(env.Object(source, "source"))
				waitScheduled(env, xr)
				heal := tc.breakWatch(env, source)
				t.Cleanup(heal)
				scenario.CreateSource(env, source)
				message := env.WaitCondition(xr, "DeletionsHeld", "True", "InputsIncomplete")
				if !strings.Contains(message, source.Group) || !strings.Contains(message, tc.cause) {
					t.Errorf("the condition does not say that the watch of %s %s: %s", source.Group, tc.cause, message)
				}
				heal()
				env.Eventually("the hold to end", func() (bool, string) {
					c := env.Condition(xr, "DeletionsHeld")
					return len(c) == 0, fmt.Sprint(c)
				})
				env.Eventually("the same object", env.Intact(db, uid))

				t.Log("After the break, a resource that is really undesired is deleted")
				env.Delete(env.Object(source, "source"))
				env.Eventually("the deletion", env.Gone(db))
			})
		})
	}
}

// dependsOnSource returns an XR, and the resource that it composes while the required object exists.
func dependsOnSource(env *framework.Env, source schema.GroupVersionKind, nested bool) (xr, db *unstructured.Unstructured) {
	env.T.Helper()
	if nested {
		return nestedApps(env, framework.AppKind, source)
	}
	database := scenario.NewResource(framework.GadgetKind, "db")
	database.IfSource = true
	composition := scenario.ComposeScript(env, framework.AppKind, "db", scenario.Script{Source: source, Resources: scenario.Resources{"db": database}})
	scenario.CreateSource(env, source)
	return env.CreateXR(framework.AppKind, "xr", framework.ComposedBy(composition.Name)), env.Object(framework.GadgetKind, "db")
}

// The delay keeps an update in flight while the garbage collector removes the owner references.
func TestOrphanedResourcesSurviveConcurrentUpdates(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := framework.Parallel(t)
		const count = 20
		gadgets := scenario.Resources{}
		for i := range count {
			r := scenario.NewResource(framework.GadgetKind, "db-"+strconv.Itoa(i))
			r.CopySource = true
			gadgets[r.Name] = r
		}
		composition := scenario.ComposeScript(env, framework.AppKind, "orphan", scenario.Script{Source: scenario.ConfigMapKind, Resources: gadgets})
		scenario.CreateSource(env, scenario.ConfigMapKind)
		xr := env.CreateXR(framework.AppKind, "xr", framework.ComposedBy(composition.Name))
		env.WaitReady(xr)
		uids := map[string]types.UID{}
		for name := range gadgets {
			uids[name] = env.WaitUID(env.Object(framework.GadgetKind, name))
		}

		inNamespace := func(r faults.Request) bool { return r.Namespace == env.Namespace }
		delay := env.Cluster.Operator.Proxy.Inject(faults.Fault{On: faults.All(faults.Writes, faults.Resource(framework.Group, "gadgets"), inNamespace), Delay: time.Hour})
		t.Cleanup(delay.Heal)
		env.MergePatch(env.Object(scenario.ConfigMapKind, "source"), `{"metadata":{"labels":{"color":"red"}}}`)
		env.Eventually("an update in flight", func() (bool, string) { return delay.Hits() > 0, "none" })
		env.Must(env.Client.Delete(t.Context(), xr, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
		env.Eventually("the garbage collector to orphan the resources", env.HasField(xr, []string{v1.FinalizerComposite}, "metadata", "finalizers"))
		delay.Heal()
		env.Eventually("the XR to be deleted", env.Gone(xr))

		for name, uid := range uids {
			if got := env.Get(env.Object(framework.GadgetKind, name)); got.GetUID() != uid || len(got.GetOwnerReferences()) > 0 {
				t.Errorf("%s has UID %q and owners %v, want UID %q and no owner", name, got.GetUID(), got.GetOwnerReferences(), uid)
			}
		}
	})
}
