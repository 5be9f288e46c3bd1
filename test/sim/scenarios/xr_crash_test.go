// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/movetest"
)

func readyCheck(env *framework.Env, obj client.Object) framework.Check {
	return func() (bool, string) {
		return env.Condition(obj, "Ready")["status"] == "True", fmt.Sprint(env.Field(obj, "status"))
	}
}

func TestCrashDoesNotLeakOrDuplicateResources(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "")
		unnamed := map[string]any{"apiVersion": "v1", "kind": "ConfigMap"}
		x := env.Composite("xr", map[string]any{"a": unnamed, "b": unnamed, "c": unnamed})
		env.CrashAfterEachWrite(func() { env.Create(x) }, readyCheck(env.Env, x))
		env.Reconcile(x)
		env.WaitReady(x)
		created := &corev1.ConfigMapList{}
		env.Must(env.Client.List(t.Context(), created, client.InNamespace(env.Namespace), client.MatchingLabels{v1.LabelComposite: x.GetName()}))
		if len(created.Items) != 3 {
			t.Errorf("got the composed resources %v, want 3", created.Items)
		}
	})
}

// Without a grace period, only the order of the writes keeps a crash from hiding a deletion.
func TestDeletionIsStoredBeforeItHappensDespiteCrashes(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "0s")
		x := env.Start(map[string]any{"part": framework.Gadget("part", map[string]any{"size": "s"})})
		part := env.Object(framework.GadgetKind, "part")
		uid := env.WaitUID(part)
		env.Settle()

		var stored xr.Deletion
		env.CrashAfterEachWrite(func() { env.MergePatch(x, `{"spec":{"resources":null}}`) }, func() (bool, string) {
			exists, _ := env.Intact(part, uid)()
			switch all := xr.New(env.Get(x), false).Records().Deletions; {
			case stored.UID == "" && !exists:
				t.Fatalf("the resource was deleted before the status listed it: %+v", all)
			case stored.UID != "" && (len(all) != 1 || !all[0].StartedAt.Equal(&stored.StartedAt)):
				t.Fatalf("got the deletions %+v, want one that started at %s", all, stored.StartedAt)
			case len(all) > 0:
				stored = all[0]
			}
			if stored.State != xr.DeletionDone {
				return false, fmt.Sprintf("%+v", stored)
			}
			env.Eventually("the resource to be deleted", env.Gone(part))
			return true, ""
		})
	})
}

func TestMovedResourceSurvivesACrashAtEachWrite(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := newMoveEnv(t)
		check := env.ForbidCreates()
		for _, r := range movetest.Renames {
			var revision string
			env.CrashAfterEachWrite(func() { revision = env.Edit(movetest.Database(r.Name), r.Moved) }, func() (bool, string) {
				env.ExpectData()
				applied, state := env.Uses(revision)()
				if applied {
					env.ExpectKept(r.Name)
				}
				return applied, state
			})
		}
		check()
	})
}

func TestCrashAtEachWriteLeavesOneXR(t *testing.T) {
	label.Mark(t, label.Long)
	for _, policy := range []string{"Background", "Foreground"} {
		t.Run(policy, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				env := claimtest.NewTeams(t)
				var claim *unstructured.Unstructured
				env.CrashAfterEachWrite(func() {
					// The XR is named after the claim, so its writes cause crashes too.
					claim = env.CreateClaim(env.Namespace, map[string]any{
						"size": "s", "composeIn": env.Namespace, "writeConnectionSecretToRef": claimtest.Named("login"), "compositeDeletePolicy": policy,
					})
				}, func() (bool, string) { return readyCheck(env.Env.Env, claim)() })
				env.WaitReady(claim)
				env.WaitSecret("login", "s")
				env.Settle()
				xrs, composed := env.Claimed(env.XRKind), env.Composed()
				if len(xrs) != 1 || len(composed) != 1 {
					t.Fatalf("got %d XRs and %d composed resources, want one of each", len(xrs), len(composed))
				}
				source := &corev1.Secret{Namespace: claimtest.SecretNamespace, Name: string(xrs[0].GetUID())}
				env.WaitUID(source)

				env.CrashAfterEachWrite(func() { env.Must(env.Client.Delete(t.Context(), claim)) }, env.Gone(claim))
				env.WaitDeleted(&xrs[0], &composed[0], source, env.Secret("login"))
			})
		})
	}
}
