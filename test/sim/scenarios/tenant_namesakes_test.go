// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

const (
	foundWarning    = `found the existing external resource "db"`
	orphanedWarning = `to orphan its external resource "db"`
)

// withOwnConfig returns the bucket "db" under the team's namespaced ProviderConfig of that name. Neighbors share the
// account of "default", and have their own accounts for other names.
func withOwnConfig(env holdtest.Access, config string) map[string]any {
	return map[string]any{"db": env.ManagedWith("db", "{providerConfigRef: {kind: ProviderConfig, name: "+config+"}, writeConnectionSecretToRef: {name: connection}}")}
}

// A removal deletes the resource "db" of a root XR or claim, with all confirmations.
type removal func(env holdtest.Access, root *unstructured.Unstructured)

func deleteWith(policy metav1.DeletionPropagation) removal {
	return func(env holdtest.Access, root *unstructured.Unstructured) {
		env.Must(env.DeleteConfirmed(root, client.PropagationPolicy(policy)))
	}
}

func deleteNamespace(env holdtest.Access, _ *unstructured.Unstructured) {
	env.Must(env.DeleteConfirmed(env.NamespaceObject()))
}

func pruneOrphaned(env holdtest.Access, root *unstructured.Unstructured) {
	x := xrOf(env, root)
	env.Desire(root, map[string]any{})
	env.Prune(x, env.WaitHeld(x, "db Protected Orphans"))
}

var removals = map[string]removal{
	"background": deleteWith(metav1.DeletePropagationBackground),
	"foreground": deleteWith(metav1.DeletePropagationForeground),
	"namespace":  deleteNamespace,
	"prune":      pruneOrphaned,
}

// warningsAbout returns the notes of the warning events of an object, or of the team's Namespace, that have the text.
func warningsAbout(env holdtest.Access, o *unstructured.Unstructured, text string) (notes []string) {
	var all eventsv1.EventList
	env.Must(env.Client.List(env.T.Context(), &all))
	for _, e := range all.Items {
		isOfObject := e.Regarding.Kind == o.GetKind() && e.Regarding.Namespace == o.GetNamespace() && e.Regarding.Name == o.GetName()
		isOfNamespace := e.Regarding.Kind == "Namespace" && e.Regarding.Name == env.Namespace
		if (isOfObject || isOfNamespace) && e.Type == "Warning" && strings.Contains(e.Note, text) {
			notes = append(notes, e.Note)
		}
	}
	return notes
}

// waitWarning also checks that the event names nothing of the other team.
func waitWarning(env, other holdtest.Access, o *unstructured.Unstructured, text string) {
	env.T.Helper()
	env.Eventually("an event with "+text, func() (bool, string) { return len(warningsAbout(env, o, text)) > 0, "none" })
	for _, note := range warningsAbout(env, o, text) {
		if strings.Contains(note, other.Namespace) || strings.Contains(note, other.Managed("db").GetName()) {
			env.T.Errorf("the event names the other team's objects: %s", note)
		}
	}
}

func waitKept(env holdtest.Access, o *unstructured.Unstructured) {
	env.T.Helper()
	env.Eventually("the label of "+o.GetName(), env.HasField(o, string(o.GetUID()), "metadata", "labels", xr.LabelKeptFor))
}

func expectUnmarked(env holdtest.Access) {
	env.T.Helper()
	env.Settle()
	env.ExpectField(env.Managed("db"), nil, "metadata", "labels", xr.LabelKeptFor)
}

func TestTeamThatFoundTheBucketOfAnotherDoesNotDestroyIt(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for name, remove := range removals {
		for _, c := range []struct {
			kind   schema.GroupVersionKind
			policy v1.DeletionPolicy
		}{{framework.AppKind, ""}, {framework.AppKind, v1.DeletionForeground}, {framework.AppKind, v1.DeletionPipeline}, {framework.XTeamKind, ""}} {
			t.Run(fmt.Sprintf("%s,%s,policy=%s", name, c.kind.Kind, c.policy), func(t *testing.T) {
				framework.Scenario(t, func(t *testing.T) {
					a := withPolicy(t, c.kind, c.policy)
					b := a.Neighbor()
					first := a.Start(withOwnConfig(a, "default"), "db")
					second := b.Start(withOwnConfig(b, "default"))
					waitWarning(b, a, second, foundWarning)
					waitKept(b, b.Managed("db"))
					expectUnmarked(a)
					secret := b.Get(b.Secret("connection"))

					remove(b, second)
					b.WaitManaged(0)
					a.ExpectData("db")
					waitWarning(b, a, second, orphanedWarning)
					if name != "namespace" {
						b.Eventually("no owner of the Secret", b.HasField(secret, nil, "metadata", "ownerReferences"))
						b.ExpectIntact(secret)
					}

					t.Log("The first team is not affected.")
					if notes := warningsAbout(a, first, "external resource"); len(notes) > 0 {
						t.Errorf("the first team has the warnings %q", notes)
					}
					a.Must(a.DeleteConfirmed(first))
					a.WaitDestroyed("db")
				})
			})
		}
	}
}

func TestClaimLearnsThatItsNestedXRHasFoundTheBucketOfAnother(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		a := holdtest.NewAccess(t, framework.XTeamKind)
		b := a.Neighbor()
		a.Start(withOwnConfig(a, "default"), "db")
		claim := b.Start(b.Nest(map[string]any{}, b.Namespace, withOwnConfig(b, "default")))
		waitWarning(b, a, claim, foundWarning)

		b.Must(b.DeleteConfirmed(claim))
		b.WaitManaged(0)
		a.ExpectData("db")
	})
}

func TestFoundBucketStaysAcrossARestart(t *testing.T) {
	label.Mark(t, label.Long)
	for name, manifest := range map[string]func(holdtest.Access) map[string]any{
		"own ProviderConfig": func(a holdtest.Access) map[string]any { return withOwnConfig(a, "default") },
		"other scope": func(a holdtest.Access) map[string]any {
			return map[string]any{"db": a.Provider.Manifest(buckettest.ClusterBucketKind, "", "db", nil)}
		},
	} {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				a := holdtest.NewAccess(t, framework.XTeamKind)
				b := a.Neighbor()
				a.Start(manifest(a), "db")
				second := b.Start(withOwnConfig(b, "default"))
				db := b.Managed("db")
				waitKept(b, db)
				b.Settle()
				version := b.Get(db).GetResourceVersion()
				a.Cluster.Operator.Restart()
				b.Reconcile(xrOf(b, second))
				b.Settle()
				b.ExpectField(db, version, "metadata", "resourceVersion")

				b.MergePatch(second, `{"metadata":{"annotations":{"crosswatch.io/allow-deletion":"true"}}}`)
				a.Cluster.Operator.RestartAfter(func() { b.Must(b.Client.Delete(t.Context(), second)) })
				b.WaitManaged(0)
				a.ExpectData("db")
			})
		})
	}
}

func TestImportedBucketIsKeptOnlyWhileItHasANamesake(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		a := holdtest.NewAccess(t, framework.AppKind)
		b := a.Neighbor()
		a.Provider.AccountOf("own").Create("db", nil)
		importer := a.Start(withOwnConfig(a, "own"))
		expectUnmarked(a)

		creator := b.Start(withOwnConfig(b, "own"))
		waitKept(a, a.Managed("db"))
		b.Must(b.DeleteConfirmed(creator))
		b.WaitManaged(0)
		a.Eventually("no label", a.HasField(a.Managed("db"), nil, "metadata", "labels", xr.LabelKeptFor))
		a.Eventually("no label of the Secret", a.HasField(a.Secret("connection"), nil, "metadata", "labels", xr.LabelKeptFor))

		a.Must(a.DeleteConfirmed(importer))
		a.WaitManaged(0)
		a.WaitNoSecrets()
		if a.Provider.AccountOf("own").Exists("db") {
			t.Error("the imported bucket still exists")
		}
	})
}

func TestTeamsWithTheirOwnServersDestroyWhatTheyCreated(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		fromSnapshot := holdtest.NewAccess(t, framework.AppKind)
		fromSnapshot.Provider.AccountOf("own").Create("db", nil)
		teams := []holdtest.Access{fromSnapshot.Neighbor(), fromSnapshot.Neighbor(), fromSnapshot, fromSnapshot.Neighbor()}
		roots := make([]*unstructured.Unstructured, len(teams))
		for i, team := range teams {
			roots[i] = team.Start(withOwnConfig(team, "own"))
		}
		waitKept(fromSnapshot, fromSnapshot.Managed("db"))
		for i, team := range teams {
			if team.Namespace == fromSnapshot.Namespace {
				continue
			}
			expectUnmarked(team)
			team.Must(team.DeleteConfirmed(roots[i]))
			team.WaitManaged(0)
			team.WaitNoSecrets()
			if destroyed := team.Provider.AccountOf("own").Destroyed(); !slices.Equal(destroyed, []string{"db"}) {
				t.Errorf("team %d has destroyed %q", i, destroyed)
			}
			if notes := warningsAbout(team, roots[i], "external resource"); len(notes) > 0 {
				t.Errorf("team %d has the warnings %q", i, notes)
			}
		}
	})
}

func TestExemptCopyOfAnXRIsRefusedItsBucket(t *testing.T) {
	label.Mark(t, label.Long)
	for _, kind := range []schema.GroupVersionKind{framework.AppKind, framework.XTeamKind} {
		t.Run(kind.Kind, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				production := holdtest.NewAccess(t, kind)
				preview := production.Neighbor()
				preview.Exempt()
				production.Start(production.Shop("a"), "db")
				root := preview.Root(preview.Shop("b"))
				preview.Create(root)
				refused := xrOf(preview, root)
				preview.WaitSyncError(refused, managedElsewhere)
				production.Cluster.Operator.Restart()
				preview.Reconcile(refused)
				preview.WaitManaged(0)

				preview.Delete(root)
				preview.Eventually("the deletion", preview.Gone(refused))
				production.ExpectData("db")
			})
		})
	}
}

// The copy is not refused if it has its own ProviderConfig, or if it is older than the protection.
func TestExemptCopyThatHasTheBucketDoesNotDestroyIt(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	copies := map[string]func(holdtest.Access) map[string]any{
		"one ProviderConfig": func(env holdtest.Access) map[string]any { return map[string]any{"db": env.Database("db")} },
		"own ProviderConfig": func(env holdtest.Access) map[string]any { return withOwnConfig(env, "default") },
	}
	omit := func(env holdtest.Access, root *unstructured.Unstructured) { env.Desire(root, map[string]any{}) }
	for name, remove := range map[string]removal{"background": removals["background"], "foreground": removals["foreground"], "namespace": deleteNamespace, "omission": omit} {
		for _, kind := range []schema.GroupVersionKind{framework.AppKind, framework.XTeamKind} {
			for config, copyOf := range copies {
				t.Run(fmt.Sprintf("%s,%s,%s", name, kind.Kind, config), func(t *testing.T) {
					framework.Scenario(t, func(t *testing.T) {
						production := holdtest.NewAccess(t, kind)
						preview := production.Neighbor()
						preview.Exempt()
						production.Exempt()
						production.Settle()
						production.Start(map[string]any{"db": production.Database("db")}, "db")
						root := preview.Start(copyOf(preview))
						production.EndExemption()
						waitKept(preview, preview.Managed("db"))

						remove(preview, root)
						preview.WaitManaged(0)
						preview.WaitNoSecrets()
						production.ExpectData("db")
						waitWarning(preview, production, root, orphanedWarning)
					})
				})
			}
		}
	}
}

func TestExemptResourceCannotMoveToAProtectedBucket(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		production := holdtest.NewAccess(t, framework.AppKind)
		preview := production.Neighbor()
		preview.Exempt()
		production.Start(map[string]any{"db": production.Database("db")}, "db")
		x := preview.Start(map[string]any{"db": preview.Database("own")})
		preview.Desire(x, map[string]any{"db": preview.Database("db")})
		preview.WaitSyncError(x, managedElsewhere)
		preview.Delete(x)
		preview.WaitDestroyed("own")
		production.ExpectData("db")
	})
}

func TestExemptResourceThatChangedItsNameDoesNotDestroyWhatItFound(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		const spec = "providerConfigRef: {kind: ProviderConfig, name: default}"
		production := holdtest.NewAccess(t, framework.AppKind)
		preview := production.Neighbor()
		preview.Exempt()
		production.Start(withOwnConfig(production, "default"), "db")
		x := preview.Start(map[string]any{"db": preview.ManagedWith("own", spec)})
		preview.Desire(x, map[string]any{"db": preview.ManagedWith("db", spec)})
		preview.Eventually("the new name", preview.HasField(preview.Managed("db"), "db", "metadata", "annotations", v1.AnnotationExternalName))
		preview.Settle()
		preview.Delete(x)
		preview.WaitManaged(0)
		production.ExpectData("db")
	})
}

func TestExemptXRsMayShareABucket(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		a := holdtest.NewAccess(t, framework.AppKind)
		b := a.Neighbor()
		a.Exempt()
		b.Exempt()
		a.Settle()
		for _, team := range []holdtest.Access{a, b} {
			team.Start(map[string]any{"db": team.Database("db")})
			expectUnmarked(team)
		}
	})
}

// copyOthersApps asks for the neighbor's Buckets with the tenant's own ProviderConfig, with an exemption, or with both.
// It then deletes those Apps in a random way.
func (a *attacker) copyOthersApps() {
	isExempt, hasOwnConfig := a.random.IntN(3) > 0, a.random.IntN(2) == 0
	if isExempt {
		team := holdtest.Fixture{Env: a.Env.Env}
		team.Exempt()
		defer team.EndExemption()
		a.Settle()
	}
	for i, name := range a.buckets {
		app := a.AddApp(fmt.Sprint("copy", i), fmt.Sprintf("store: Bucket, storeName: %s, ownConfig: %t", name, hasOwnConfig || !isExempt))
		a.Settle()
		a.provider.Poll()
		a.Settle()
		policies := []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground}
		a.Must(a.DeleteConfirmed(app, client.PropagationPolicy(policies[a.random.IntN(len(policies))])))
		a.Eventually("the deletion of "+app.GetName(), a.Gone(app))
	}
	a.Eventually("the tenant's Buckets to be deleted", func() (bool, string) { return len(a.provider.List()) == 0, fmt.Sprint(a.provider.List()) })
}
