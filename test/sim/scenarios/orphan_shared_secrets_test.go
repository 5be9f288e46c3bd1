// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// sharingReader returns a database with the external name, which names the Secret "password".
func sharingReader(env holdtest.Access, name string) map[string]any {
	db := env.Reading("password")
	env.Must(unstructured.SetNestedField(db, name, "metadata", "annotations", v1.AnnotationExternalName))
	return db
}

// sharingLayouts return the resources of an XR with the Secret "password" and the databases.
var sharingLayouts = map[string]func(env holdtest.Access, databases map[string]any) map[string]any{
	"in one XR": func(env holdtest.Access, databases map[string]any) map[string]any {
		databases["password"] = env.ComposedSecret("password")
		return databases
	},
	"in sibling XRs": func(env holdtest.Access, databases map[string]any) map[string]any {
		resources := map[string]any{"password": env.ComposedSecret("password")}
		for _, name := range []string{"db", "other"} {
			inner := map[string]any{}
			if databases[name] != nil {
				inner[name] = databases[name]
			}
			resources = env.Nest(resources, name, inner)
		}
		return resources
	},
}

// waitKeptFor waits until the Secret has the label, or has none if keeper is empty.
func waitKeptFor(env holdtest.Access, secret *unstructured.Unstructured, keeper types.UID) {
	env.T.Helper()
	env.Eventually(fmt.Sprintf("the Secret to be kept for %q", keeper), func() (bool, string) {
		got := xr.KeptFor(env.Get(secret))
		return got == keeper, string(got)
	})
}

// waitDestroying waits until the XR has seen that a database no longer orphans.
func waitDestroying(env holdtest.Access, name string) {
	env.T.Helper()
	env.Eventually("the policy of "+name, env.HasField(env.Managed(name), []any{"*"}, "spec", "managementPolicies"))
	env.Settle()
}

func TestSharedSecretStaysWithEachDatabaseThatWasOrphaned(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for name, layout := range sharingLayouts {
		for pruned, destroyed := range map[string]string{"db": "other", "other": "db"} {
			t.Run(name+","+pruned, func(t *testing.T) {
				framework.Scenario(t, func(t *testing.T) {
					env := holdtest.NewAccess(t, framework.AppKind)
					orphaning := func(name string) map[string]any { return holdtest.Orphaning(sharingReader(env, name)) }
					x := env.Start(layout(env, map[string]any{"db": orphaning("db"), "other": orphaning("other")}), "db", "other")
					secret := env.Secrets("password")[0]
					waitKeptFor(env, secret, xr.KeptPermanently)

					holder := x
					if name == "in sibling XRs" {
						holder = env.Object(env.Kind, pruned)
					}
					env.Desire(x, layout(env, map[string]any{destroyed: orphaning(destroyed)}))
					env.Prune(holder, env.WaitHeld(holder, pruned+" Protected Orphans"))
					env.WaitManaged(1)
					env.Desire(x, layout(env, map[string]any{destroyed: sharingReader(env, destroyed)}))
					waitDestroying(env, destroyed)

					env.Must(env.DeleteConfirmed(x))
					env.WaitDestroyed(destroyed)
					env.WaitDetached(secret)
					env.ExpectData(pruned)
				})
			})
		}
	}
}

func TestDesiredSecretStaysWithADatabaseThatAPruneOrphans(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for name, layout := range sharingLayouts {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.AppKind)
				x := env.Start(layout(env, map[string]any{"db": sharingReader(env, "db")}), "db")
				secret := env.Secrets("password")[0]

				env.Desire(x, map[string]any{"password": env.ComposedSecret("password")})
				id := env.WaitHold(x).ID
				env.Prune(env.Managed("db"), xr.OrphanEntry(id))
				env.Eventually("the hold to orphan the database", func() (bool, string) {
					hold := env.WaitHold(x)
					return slices.ContainsFunc(hold.Resources, func(r xr.HeldResource) bool { return r.Effect == xr.EffectOrphans }), fmt.Sprint(hold)
				})
				env.Prune(x, id)
				env.WaitManaged(0)
				env.WaitHeld(x)

				env.Must(env.DeleteConfirmed(x))
				env.WaitDetached(secret)
				env.ExpectData("db")
			})
		})
	}
}

func TestSecretOutlastsTheSuccessorOfAnOrphanedDatabase(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		resources := sharingLayouts["in one XR"]
		x := env.Start(resources(env, map[string]any{"db": holdtest.Orphaning(env.Reading("password"))}), "db")
		secret := env.Secrets("password")[0]
		waitKeptFor(env, secret, env.Managed("db").GetUID())
		env.Desire(x, resources(env, map[string]any{}))
		env.Prune(x, env.WaitHeld(x, "db Protected Orphans"))
		env.WaitManaged(0)

		env.Desire(x, resources(env, map[string]any{"db": env.Reading("password")}))
		env.WaitManaged(1)
		env.Settle()
		env.Must(env.DeleteConfirmed(x))
		env.WaitDestroyed("db")
		env.WaitDetached(secret)
	})
}

func TestSecretStaysWithTheOrphanedDatabaseOfAFormerRegion(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		inRegion := func(region string) map[string]any {
			db := env.Reading("password")
			env.Must(unstructured.SetNestedField(db, region, "spec", "forProvider", "region"))
			return db
		}
		resources := sharingLayouts["in one XR"]
		x := env.Start(resources(env, map[string]any{"db": holdtest.Orphaning(inRegion("east"))}))
		secret := env.Secrets("password")[0]
		waitKeptFor(env, secret, env.Managed("db").GetUID())
		env.Desire(x, resources(env, map[string]any{}))
		env.Prune(x, env.WaitHeld(x, "db Protected Orphans"))
		env.WaitManaged(0)

		env.Desire(x, resources(env, map[string]any{"db": holdtest.Orphaning(inRegion("west"))}))
		waitKeptFor(env, secret, xr.KeptPermanently)
		env.Desire(x, resources(env, map[string]any{"db": inRegion("west")}))
		waitDestroying(env, "db")
		env.Must(env.DeleteConfirmed(x))
		env.WaitManaged(0)
		env.WaitDetached(secret)
	})
}

func TestSecretThatTwoDatabasesHaveNeededOutlastsThem(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for name, layout := range sharingLayouts {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.AppKind)
				x := env.Start(layout(env, map[string]any{
					"db": holdtest.Orphaning(sharingReader(env, "db")), "other": holdtest.Orphaning(sharingReader(env, "other")),
				}), "db", "other")
				secret := env.Secrets("password")[0]
				waitKeptFor(env, secret, xr.KeptPermanently)

				env.Desire(x, layout(env, map[string]any{"db": sharingReader(env, "db"), "other": sharingReader(env, "other")}))
				waitDestroying(env, "db")
				waitDestroying(env, "other")
				env.Must(env.DeleteConfirmed(x))
				env.WaitDestroyed("db", "other")
				env.WaitDetached(secret)
			})
		})
	}
}

func TestRestoredDatabaseKeepsTheSecretOfItsParentPermanently(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for name, orphans := range map[string]bool{"orphans": true, "destroys": false} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.RestorableKind)
				resources := func(db map[string]any) map[string]any {
					return env.Nest(map[string]any{"password": env.ComposedSecret("password")}, "child", map[string]any{"db": db})
				}
				x := env.Start(resources(holdtest.Orphaning(env.Reading("password"))), "db")
				secret := env.Secrets("password")[0]
				waitKeptFor(env, secret, env.Managed("db").GetUID())
				env.Restore(env.BackUpAndLose(x, env.Object(env.Kind, "child"), env.Managed("db"), secret))
				env.ApproveRestore(env.Kind)
				env.WaitHealthy(x)
				secret = env.Secrets("password")[0]
				waitKeptFor(env, secret, xr.KeptPermanently)
				if orphans {
					env.Must(env.DeleteConfirmed(x))
					env.WaitManaged(0)
					env.WaitDetached(secret)
					env.ExpectData("db")
					return
				}
				env.Desire(x, resources(env.Reading("password")))
				waitDestroying(env, "db")
				env.Must(env.DeleteConfirmed(x))
				env.WaitDestroyed("db")
				env.WaitDetached(secret)
			})
		})
	}
}
