// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

const managedElsewhere = "outside this XR already manages"

// xrOf returns a root XR, or the XR of a claim once that has one.
func xrOf(env holdtest.Access, root *unstructured.Unstructured) *unstructured.Unstructured {
	if root.GetKind() != framework.TeamKind.Kind {
		return root
	}
	env.Eventually("the claim's XR", func() (bool, string) { return env.Field(root, "spec", "resourceRef") != nil, "none" })
	x := env.Object(env.Kind, env.Field(root, "spec", "resourceRef", "name").(string))
	x.SetNamespace("")
	return x
}

func TestSecondTeamCannotManageTheBucketOfTheFirst(t *testing.T) {
	label.Mark(t, label.Long)
	for _, kind := range []schema.GroupVersionKind{framework.AppKind, framework.XTeamKind} {
		t.Run(kind.Kind, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				a := holdtest.NewAccess(t, kind)
				b := a.Neighbor()
				first := a.Start(a.Shop("a"), "db")
				second := b.Root(b.Shop("b"))
				b.Create(second)
				refused := xrOf(b, second)
				b.WaitSyncError(refused, managedElsewhere, `the external resource "db"`)
				if second != refused {
					b.Eventually("the cause in the claim's status", func() (bool, string) {
						conditions := fmt.Sprint(b.Field(second, "status", "conditions"))
						return strings.Contains(conditions, `resource "db" is already in use`), conditions
					})
				}
				if message := fmt.Sprint(b.Condition(refused, commonv1.TypeSynced)); strings.Contains(message, a.Namespace) || strings.Contains(message, a.Managed("db").GetName()) {
					t.Errorf("the message names the other team's objects: %s", message)
				}

				a.Cluster.Operator.Restart()
				b.Reconcile(refused)
				b.WaitManaged(0)
				a.WaitHealthy(first)
				a.ExpectData("db")

				t.Log("The second goes on by itself when the first has deleted its bucket.")
				a.Must(a.DeleteConfirmed(first))
				b.WaitHealthy(second)
				b.Provider.LoginPassword("b")
				if data := b.Provider.Read("db"); data != "" {
					t.Errorf("the second team reads %q", data)
				}
			})
		})
	}
}

func TestOneOfTwoSimultaneousXRsGetsTheBucket(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		a := holdtest.NewAccess(t, framework.AppKind)
		teams := []holdtest.Access{a, a.Neighbor()}
		var roots []*unstructured.Unstructured
		for i := range 20 {
			team, name := teams[i%2], fmt.Sprint("shop", i/2)
			// Some pairs leave the external name to the provider.
			db := team.Provider.Manifest(buckettest.BucketKind, name, []string{name, ""}[i/2%2], nil)
			roots = append(roots, team.Composite(name, map[string]any{"db": db, "log": team.Database(name + "-log")}))
		}
		a.Concurrently(len(roots), func(i int) error { return a.Client.Create(t.Context(), roots[i]) })
		for pair := range slices.Chunk(roots, 2) {
			a.Eventually("one winner of "+pair[0].GetName(), func() (bool, string) {
				states := make([]string, len(pair))
				for i, x := range pair {
					states[i] = fmt.Sprint(a.Condition(x, "Healthy")["status"], strings.Contains(fmt.Sprint(a.Condition(x, commonv1.TypeSynced)), managedElsewhere))
				}
				slices.Sort(states)
				return strings.HasSuffix(states[0], "true") != strings.HasSuffix(states[1], "true") && strings.Contains(fmt.Sprint(states), "True"), fmt.Sprint(states)
			})
		}
		if count := len(teams[0].Provider.List()) + len(teams[1].Provider.List()); count != len(roots) {
			t.Errorf("ten pairs have %d Buckets, want two for each", count)
		}
	})
}

func TestObserverCannotStartToManageTheBucketOfAnotherTeam(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		a := holdtest.NewAccess(t, framework.AppKind)
		b := a.Neighbor()
		a.Start(a.Shop("a"), "db")
		second := b.Start(map[string]any{"db": b.ManagedWith("db", "managementPolicies: [Observe]")})
		b.Desire(second, map[string]any{"db": holdtest.Orphaning(b.Database("db"))})
		b.WaitSyncError(second, managedElsewhere)
		b.ExpectField(b.Managed("db"), []any{"Observe"}, "spec", "managementPolicies")

		t.Log("A pipeline that omits the policies leaves those that a user has set.")
		b.MergePatch(b.Managed("db"), `{"spec":{"managementPolicies":["Observe","LateInitialize"]}}`)
		b.Desire(second, map[string]any{"db": b.Database("db")})
		b.WaitSynced(second)
		b.ExpectField(b.Managed("db"), []any{"Observe", "LateInitialize"}, "spec", "managementPolicies")
	})
}

func TestTeamsUseOneNameForDifferentBuckets(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for name, specs := range map[string][2]string{
		"regions":         {"forProvider: {region: north}", "forProvider: {region: south}"},
		"ProviderConfigs": {"providerConfigRef: {kind: ProviderConfig, name: own}", "providerConfigRef: {kind: ProviderConfig, name: own}"},
		"servers":         {"forProvider: {serverId: a}", "forProvider: {serverId: b}"},
		"references":      {"forProvider: {serverIdRef: {name: own}}", "forProvider: {serverIdRef: {name: own}}"},
		"selectors":       {"forProvider: {serverIdSelector: {matchControllerRef: true}}", "forProvider: {serverIdSelector: {matchControllerRef: true}}"},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				a := holdtest.NewAccess(t, framework.AppKind)
				for i, team := range []holdtest.Access{a, a.Neighbor()} {
					x := team.Root(map[string]any{"db": team.ManagedWith("db", specs[i])})
					team.Create(x)
					team.WaitSynced(x)
					team.Settle()
					team.ExpectField(team.Managed("db"), nil, "metadata", "labels", xr.LabelKeptFor)
				}
			})
		})
	}
}

func TestDeletingOneOfAnExistingPairKeepsTheBucket(t *testing.T) {
	t.Parallel()
	for name, remove := range removals {
		for _, policy := range []v1.DeletionPolicy{"", v1.DeletionForeground, v1.DeletionPipeline} {
			t.Run(fmt.Sprintf("%s,policy=%s", name, policy), func(t *testing.T) {
				framework.Scenario(t, func(t *testing.T) {
					a := withPolicy(t, framework.AppKind, policy)
					b := a.Neighbor()
					first, second := a.StartPair(b)
					remove(b, second)
					b.WaitManaged(0)
					if name != "prune" {
						b.WaitNoSecrets()
					}
					a.ExpectData("db")
					waitWarning(b, a, second, orphanedWarning)

					t.Log("The last XR destroys its bucket.")
					a.Eventually("no label", a.HasField(a.Managed("db"), nil, "metadata", "labels", xr.LabelKeptFor))
					a.Must(a.DeleteConfirmed(first))
					a.WaitDestroyed("db")
				})
			})
		}
	}
}

func TestXROfAPairKeepsItsPasswordsIfAUserSetsItToOrphan(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		a := holdtest.NewAccess(t, framework.AppKind)
		b := a.Neighbor()
		_, second := a.StartPair(b)
		secrets := b.Secrets("connection")
		b.Desire(second, map[string]any{"db": holdtest.Orphaning(b.ManagedWith("db", "writeConnectionSecretToRef: {name: connection}"))})
		b.Eventually("no label", b.HasField(b.Managed("db"), nil, "metadata", "labels", xr.LabelKeptFor))
		b.Must(b.DeleteConfirmed(second))
		b.WaitManaged(0)
		b.WaitDetached(secrets...)
		a.ExpectData("db")
	})
}

func TestXROfAPairCanMoveItsBucketToANestedXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		a := holdtest.NewAccess(t, framework.AppKind)
		b := a.Neighbor()
		_, second := a.StartPair(b)
		b.Desire(second, b.Nest(map[string]any{}, "child", map[string]any{"moved": b.Database("db")}))
		b.Managed("moved")
		b.WaitSynced(b.Object(b.Kind, "child"))
		a.ExpectData("db")
	})
}

func TestBucketThatWasNeverCreatedStopsNoOtherXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		a := holdtest.NewAccess(t, framework.AppKind)
		b := a.Neighbor()
		a.Provider.RejectAfter("size", "huge", 0)
		first := a.Root(map[string]any{"db": a.ManagedWith("db", "forProvider: {size: huge}")})
		a.Create(first)
		a.WaitConditionMessage(a.Managed("db"), commonv1.TypeSynced, "not supported")
		// The provider's next attempt would find the other team's bucket, which makes the two a pair.
		a.MergePatch(a.Managed("db"), `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
		a.WaitPaused(a.Managed("db"))
		b.Start(map[string]any{"db": b.Database("db")}, "db")

		a.Desire(first, map[string]any{"db": a.Database("db")})
		a.WaitSyncError(first, managedElsewhere)
	})
}
