// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// withUser returns the bucket "db", and the login under the resource name.
func withUser(env holdtest.Access, resourceName, login string) map[string]any {
	return map[string]any{"db": env.Database("db"), resourceName: env.Login(buckettest.LoginKind, login)}
}

func TestRenamedLoginIsNotLeftInForce(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		x := env.StartWithLogins(withUser(env, "user", "alice"), "alice")
		login := env.Managed("user")

		env.Desire(x, withUser(env, "user", "bob"))
		env.WaitSyncError(x, `from "alice" to "bob"`, "another resource name", "kubectl annotate")
		env.ExpectExternalName(x, login, "alice")

		env.Desire(x, withUser(env, "bob", "bob"))
		env.WaitRevoked("alice")
		env.Provider.LoginPassword("bob")

		t.Log("The confirmation leaves the former login in force.")
		env.Desire(x, withUser(env, "bob", "eve"))
		env.WaitSyncError(x, `from "bob" to "eve"`)
		env.MergePatch(env.Managed("bob"), `{"metadata":{"annotations":{%q:"eve"}}}`, v1.AnnotationExternalName)
		env.WaitSynced(x)
		env.Provider.LoginPassword("eve")
	})
}

func TestRenamedLoginOfAClaimStopsItsXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.XTeamKind)
		claim := env.StartWithLogins(withUser(env, "user", "alice"), "alice")
		env.Desire(claim, withUser(env, "user", "bob"))
		env.WaitConditionMessage(claim, commonv1.TypeSynced, `the external name of the resource "user"`)
		env.ExpectAccess("alice")
	})
}

func TestExemptLoginChangesItsExternalName(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		env.Exempt()
		x := env.StartWithLogins(withUser(env, "user", "alice"), "alice")
		env.Desire(x, withUser(env, "user", "bob"))
		env.Provider.LoginPassword("bob")
		env.WaitHealthy(x)
	})
}

func TestExternalNameOfAProviderStopsNothing(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.New(t, framework.AppKind, "")
		x := env.Start(map[string]any{"cache": env.Cache("wanted")})
		cache := env.Managed("cache")
		env.MergePatch(cache, `{"metadata":{"annotations":{%q:"id-4f2a"}}}`, v1.AnnotationExternalName)
		env.Desire(x, map[string]any{"cache": env.Cache("wanted"), "other": env.Cache("other")})
		env.Managed("other")
		env.WaitHealthy(x)
		env.ExpectExternalName(x, cache, "id-4f2a")
	})
}

func TestReleaseCannotRenameOnlyTheLoginOfAnImportedDatabase(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		resources := withUser(env, "user", "alice")
		resources["db"] = env.Database("placeholder")
		x := env.Composite("root", resources)
		env.Create(x)
		env.MergePatch(env.Managed("db"), `{"metadata":{"annotations":{%q:"db"}}}`, v1.AnnotationExternalName)
		env.Provider.Write("db", "rows of db")
		env.Passwords["alice"] = env.Provider.LoginPassword("alice")
		env.WaitHealthy(x)

		renamed := withUser(env, "user", "alice-v2")
		renamed["db"] = env.Database("db-v2")
		env.Desire(x, renamed)
		env.WaitSyncError(x, `from "alice" to "alice-v2"`)
		env.ExpectAccess("alice")
		env.ExpectExternalName(x, env.Managed("user"), "alice")
	})
}

func TestDatabaseKeepsItsParents(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for _, field := range []string{"resourceGroupName", "serverId", "serverName", "accountName", "instance", "datasetId", "keyRing", "databaseName"} {
		t.Run(field, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.New(t, framework.AppKind, "")
				if field == "accountName" {
					env.Provider.AccountName = ""
				}
				x := env.Start(map[string]any{"db": env.Database("db")}, "db")
				desire := func(fields string) {
					env.Desire(x, map[string]any{"db": env.ManagedWith("db", "forProvider: {"+fields+"}")})
				}
				for _, allowed := range []string{"first", "First"} {
					desire(field + ": " + allowed + ", zone: " + allowed + "-zone")
					env.Eventually("the value "+allowed, env.HasField(env.Managed("db"), allowed, "spec", "forProvider", field))
				}
				desire(field + ": second")
				env.WaitSyncError(x, "cannot change the "+field, `from "First" to "second"`)
				desire(field + "Ref: {name: first}")
				env.WaitSyncError(x, "cannot change the "+field, `from "First" to ""`)
				env.ExpectField(env.Managed("db"), "First", "spec", "forProvider", field)
				env.ExpectData("db")
			})
		})
	}
}

// renameWithoutProvider replaces the Cache "old" with one that has no external name, because no provider acts on it.
func renameWithoutProvider(t *testing.T) (env holdtest.Fixture, x, successor *unstructured.Unstructured) {
	t.Helper()
	env = holdtest.New(t, framework.AppKind, "")
	x = env.Start(map[string]any{"old": env.Cache("shared")}, "shared")
	env.Provider.SetDelay(time.Hour)
	env.Desire(x, map[string]any{"new": env.Provider.Manifest(buckettest.CacheKind, "shared", "", nil)})
	env.WaitHeldBecause(x, "Cache/shared has no external name yet")
	return env, x, env.Managed("new")
}

func TestRenamedResourceWaitsForTheExternalNameOfItsSuccessor(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	t.Run("the same", func(t *testing.T) {
		framework.Scenario(t, func(t *testing.T) {
			env, x, successor := renameWithoutProvider(t)
			env.MergePatch(successor, `{"metadata":{"annotations":{%q:"shared"}}}`, v1.AnnotationExternalName)
			env.WaitHeld(x, "old Shared Destroys")
			env.ExpectData("shared")
		})
	})
	for name, end := range map[string]func(holdtest.Fixture, *unstructured.Unstructured){
		"another": func(env holdtest.Fixture, successor *unstructured.Unstructured) {
			env.MergePatch(successor, `{"metadata":{"annotations":{%q:"other"}}}`, v1.AnnotationExternalName)
		},
		"a failure": func(env holdtest.Fixture, successor *unstructured.Unstructured) {
			successor.Object["status"] = env.ParseYAML(`conditions: [{type: Synced, status: "False", reason: ReconcileError}]`)
			env.Must(env.Client.Status().Update(env.T.Context(), successor))
		},
		"none": nil,
	} {
		t.Run(name, func(t *testing.T) {
			if end == nil && !framework.IsSimulated() {
				t.Skip("it waits for five minutes")
			}
			framework.Scenario(t, func(t *testing.T) {
				env, _, successor := renameWithoutProvider(t)
				began := time.Now()
				if end != nil {
					end(env, successor)
				}
				env.Eventually("the deletion", env.Deleting(env.Managed("old")))
				if waited := time.Since(began); framework.IsSimulated() && (waited > 4*time.Minute) != (end == nil) || waited > 5*time.Minute {
					t.Errorf("the deletion waited for %s of simulated time", waited)
				}
			})
		})
	}
}
