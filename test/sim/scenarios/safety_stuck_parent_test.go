// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

// A stuckParent has a nested XR with its own Composition, which composes the login "reader".
type stuckParent struct {
	holdtest.Access
	parent, child *unstructured.Unstructured
	// nested has the child's Composition.
	nested holdtest.Fixture
}

func newStuckParent(t *testing.T) stuckParent {
	t.Helper()
	env := stuckParent{Access: holdtest.NewAccess(t, framework.AppKind)}
	env.nested = env.Fixture
	env.nested.Composition = installation.Composition(env.Kind, env.Composition.Spec.Pipeline...)
	env.nested.Composition.Name = env.Namespace + "-child"
	env.Create(env.nested.Composition)
	env.child = env.nested.Composite("child", env.Resources("db", "reader"))
	env.parent = env.StartWithLogins(map[string]any{"child": env.child.DeepCopy().Object}, "reader")
	return env
}

func (env stuckParent) setParentStep(function string) {
	framework.Update(env.Env, env.Composition, func(c *v1.Composition) {
		c.Spec.Pipeline[0] = framework.Step(env.FunctionName(function), map[string]any{})
	})
}

func TestChildHoldsItsDeletionsWhileItsParentIsStuck(t *testing.T) {
	label.Mark(t, label.Long)
	failWith := func(handler func(*fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error)) func(stuckParent) func() {
		return func(env stuckParent) func() {
			env.ServeFunction("broken", handler)
			env.setParentStep("broken")
			env.WaitSyncError(env.parent)
			return func() { env.setParentStep("omit") }
		}
	}
	for name, block := range map[string]func(stuckParent) (unblock func()){
		"paused": func(env stuckParent) func() {
			env.MergePatch(env.parent, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
			env.WaitPaused(env.parent)
			return func() { env.MergePatch(env.parent, `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused) }
		},
		"its function fails": failWith(func(*fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) { return nil, errors.New("typo") }),
		"its function fails without an edit": func(env stuckParent) func() {
			var fails atomic.Bool
			env.ServeFunction("flaky", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				if fails.Load() {
					return nil, errors.New("a shared setting is missing")
				}
				return holdtest.Function(req)
			})
			before := env.Field(env.parent, "spec", "crossplane", "compositionRevisionRef", "name")
			env.setParentStep("flaky")
			env.Eventually("the parent's new revision", func() (bool, string) {
				return env.Field(env.parent, "spec", "crossplane", "compositionRevisionRef", "name") != before, "it has the former one"
			})
			env.Reconcile(env.parent)
			setFailing := func(value bool) {
				fails.Store(value)
				env.MergePatch(env.parent, `{"metadata":{"annotations":{"example.org/failing":"%t"}}}`, value)
			}
			setFailing(true)
			env.WaitSyncError(env.parent)
			return func() { setFailing(false) }
		},
		"its update of the child is invalid": failWith(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp, err := holdtest.Function(req)
			child := rsp.GetDesired().GetResources()["child"].GetResource().AsMap()
			child["metadata"].(map[string]any)["labels"] = map[string]any{"size": "not valid"}
			respond.Desire(rsp, "child", child, fnv1.Ready_READY_TRUE)
			return rsp, err
		}),
	} {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				env := newStuckParent(t)
				unblock := block(env)
				env.nested.Omit("reader")
				env.WaitCondition(env.child, commonv1.TypeDeletionsHeld, "True", commonv1.ReasonInputsIncomplete)
				env.WaitHeldBecause(env.child, "App/root above it")
				env.Cluster.Operator.Restart()
				env.WaitOverdue(env.child)
				env.ExpectAccess("reader")

				env.Cluster.Operator.RestartAfter(func() { env.nested.Omit() })
				env.WaitHeld(env.child)
				env.ExpectAccess("reader")

				t.Log("An intended omission goes on when the parent does.")
				env.nested.Omit("reader")
				env.WaitCondition(env.child, commonv1.TypeDeletionsHeld, "True", commonv1.ReasonInputsIncomplete)
				unblock()
				env.WaitRevoked("reader")
				env.WaitHeld(env.child)
			})
		})
	}
}

func TestParentThatWaitsForAUsageHoldsNothing(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := newStuckParent(t)
		usages := usagetest.Fixture{Env: env.Env}
		settings := env.Object(usagetest.ConfigMapKind, "settings")
		env.Desire(env.parent, map[string]any{"child": env.child.DeepCopy().Object, "settings": settings.DeepCopy().Object})
		env.WaitUID(settings)
		usages.AddUsage("keep", "of: %s, reason: needed", usagetest.Ref(settings))
		env.Omit("settings")
		env.WaitSyncError(env.parent, "in use")

		env.nested.Omit("reader")
		env.WaitRevoked("reader")
	})
}

func TestParentThatCannotApplyAnotherResourceHoldsNothing(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := newStuckParent(t)
		settings := env.Object(usagetest.ConfigMapKind, "settings")
		env.Create(env.Composite("other", map[string]any{"settings": settings.DeepCopy().Object}))
		env.WaitUID(settings)
		env.Desire(env.parent, map[string]any{"child": env.child.DeepCopy().Object, "settings": settings.DeepCopy().Object})
		env.WaitSyncError(env.parent, "is controlled by")
		env.Cluster.Operator.Restart()

		env.nested.Omit("reader")
		env.WaitRevoked("reader")
	})
}

func TestObjectMovesFromAChildToItsParent(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		settings := env.Object(usagetest.ConfigMapKind, "settings")
		x := env.Start(env.Nest(map[string]any{}, "child", map[string]any{"settings": settings.DeepCopy().Object, "cache": env.Cache("cache")}))
		env.Desire(x, env.Nest(map[string]any{"settings": settings.DeepCopy().Object}, "child", map[string]any{"cache": env.Cache("cache")}))
		env.Eventually("the parent to control the object", func() (bool, string) {
			return metav1.IsControlledBy(env.Get(settings), env.Get(x)), fmt.Sprint(env.Condition(x, commonv1.TypeSynced))
		})
		env.WaitSynced(x)
		env.ExpectField(x, nil, "status", "crosswatch", "passedOn")
	})
}

func TestDeniedDeletionIsNotReplayedWhileTheXRLives(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "")
		usages := usagetest.Fixture{Env: env.Env}
		x := env.Start(map[string]any{"cache": env.Cache("cache")}, "cache")
		cache := env.Managed("cache")
		usage := usages.AddUsage("keep", "of: %s, reason: needed, replayDeletion: true", usagetest.Ref(cache))
		env.Eventually("a denial", func() (bool, string) {
			return env.Client.Delete(t.Context(), cache, client.DryRunAll) != nil, "allowed"
		})
		if err := env.Client.Delete(t.Context(), cache); err == nil {
			t.Fatal("the deletion was allowed")
		}
		usages.WaitAttempt(cache, "Background")

		env.Delete(usage)
		usages.WaitAttempt(cache, nil)
		env.Reconcile(x)
		env.ExpectIntact(cache)
		env.ExpectData("cache")
	})
}

func TestDeniedDeletionIsNotReplayedAfterANestedXRIsDroppedAndRestored(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		usages := usagetest.Fixture{Env: env.Env}
		outer := map[string]any{"cache": env.Cache("cache")}
		x := env.Start(outer, "cache")
		cache := env.Managed("cache")
		usage := usages.Build(usagetest.Kind, "keep", "spec: {of: "+usagetest.Ref(cache)+", reason: needed, replayDeletion: true}")
		nested := env.Nest(outer, "child", map[string]any{"usage": usage.DeepCopy().Object})
		env.Desire(x, nested)
		usages.WaitAvailable(usage)
		env.Eventually("a denial", func() (bool, string) {
			return env.Client.Delete(t.Context(), cache, client.DryRunAll) != nil, "allowed"
		})
		if err := env.Client.Delete(t.Context(), cache); err == nil {
			t.Fatal("the deletion was allowed")
		}
		usages.WaitAttempt(cache, "Background")

		env.Desire(x, outer)
		usages.WaitDeleted(usage, env.Object(env.Kind, "child"))
		env.Desire(x, nested)
		usages.WaitAvailable(usage)
		env.WaitHealthy(x)
		env.ExpectIntact(cache)
		env.ExpectData("cache")

		// The Usage would deny the cleanup's deletion of the Cache.
		env.Desire(x, outer)
		usages.WaitDeleted(usage)
	})
}

func TestXRKeepsTheReplayOfItsTerminatingUsage(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "")
		usages := usagetest.Fixture{Env: env.Env}
		used, using := env.Object(usagetest.ConfigMapKind, "used"), env.Object(usagetest.ConfigMapKind, "using")
		usage := usages.Build(usagetest.Kind, "order", fmt.Sprintf("spec: {of: %s, by: %s, replayDeletion: true}", usagetest.Ref(used), usagetest.Ref(using)))
		x := env.Start(map[string]any{"used": used.DeepCopy().Object, "using": using.DeepCopy().Object, "usage": usage.DeepCopy().Object})
		usages.WaitAvailable(usage)

		env.Must(env.Client.Delete(t.Context(), usage.DeepCopy()))
		usages.WaitTerminating(usage)
		env.Reconcile(x)
		usages.WaitTerminating(usage)
		env.ExpectField(usage, true, "spec", "replayDeletion")
	})
}

func TestProtectedDataIsRecordedBeforeItIsImported(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.XTeamKind, "")
		claim := env.Start(map[string]any{"cache": env.Cache("cache")})
		slow := env.Cluster.Operator.Proxy.Inject(faults.Fault{Hang: true, On: func(r faults.Request) bool {
			return faults.Writes(r) && r.Resource == "caches" && r.Namespace == env.Namespace
		}})
		defer slow.Heal()
		env.Desire(claim, map[string]any{"db": env.Database("db"), "cache": env.Cache("cache"), "slow": env.Cache("slow")})
		db := env.Managed("db")
		env.Eventually("the claim's protected data", env.HasField(claim, []any{"Bucket/" + db.GetName()}, "status", "crosswatch", "protectedData", "resources"))
		if slow.Hits() != 1 {
			t.Errorf("the slow apply was sent %d times, so the first reconcile has ended", slow.Hits())
		}
	})
}
