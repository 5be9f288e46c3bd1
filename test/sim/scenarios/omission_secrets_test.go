// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

// readerLayouts return the resources of an XR that composes the Secret, and a database that names it.
var readerLayouts = map[string]func(env holdtest.Access, secret string) map[string]any{
	"in one XR": func(env holdtest.Access, secret string) map[string]any {
		return map[string]any{"db": env.Reading(secret), secret: env.ComposedSecret(secret)}
	},
	"orphaning": func(env holdtest.Access, secret string) map[string]any {
		return map[string]any{"db": holdtest.Orphaning(env.Reading(secret)), secret: env.ComposedSecret(secret)}
	},
	"in a nested XR": func(env holdtest.Access, secret string) map[string]any {
		return env.Nest(map[string]any{secret: env.ComposedSecret(secret)}, "child", map[string]any{"db": holdtest.Orphaning(env.Reading(secret))})
	},
}

func TestOmittedSecretIsHeldWhileADatabaseNamesIt(t *testing.T) {
	label.Mark(t, label.Long)
	for name, layout := range readerLayouts {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.AppKind)
				resources := layout(env, "password")
				resources["unnamed"] = env.ComposedSecret("unnamed")
				x := env.Start(resources, "db")
				secrets := env.Secrets("password")

				env.Omit("password", "unnamed")
				env.Eventually("the deletion of a Secret that nothing names", env.Gone(env.Secret("unnamed")))
				id := env.WaitHeld(x, "password - Destroys")
				env.WaitHeldBecause(x, "password (named by Bucket/")
				env.Cluster.Operator.Restart()
				env.WaitOverdue(x)
				if now := env.WaitHeld(x, "password - Destroys"); now != id {
					t.Errorf("the restart changed the hold from %s to %s", id, now)
				}

				env.Cluster.Operator.RestartAfter(func() { env.Omit() })
				env.WaitHeld(x)
				env.WaitHealthy(x)
				env.ExpectPasswords(secrets...)
				env.ExpectData("db")

				env.Omit("password")
				env.Prune(x, env.WaitHeld(x, "password - Destroys"))
				env.Eventually("the confirmed deletion", env.Gone(secrets[0]))
			})
		})
	}
}

func TestRotatedSecretIsDeletedWithoutAHold(t *testing.T) {
	label.Mark(t, label.Long)
	for name, layout := range readerLayouts {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.AppKind)
				x := env.Start(layout(env, "first"), "db")
				env.Secrets("first")
				env.Desire(x, layout(env, "second"))
				env.Eventually("the deletion of the former Secret", env.Gone(env.Secret("first")))
				env.Settle()
				if events := env.EventsFor(x); slices.ContainsFunc(events, func(e string) bool { return strings.Contains(e, commonv1.TypeDeletionsHeld) }) {
					t.Errorf("the rotation caused a hold: %q", events)
				}

				t.Log("A rotation in two steps ends its hold.")
				resources := layout(env, "second")
				delete(resources, "second")
				env.Desire(x, resources)
				env.WaitHeld(x, "second - Destroys")
				env.Desire(x, layout(env, "third"))
				env.Eventually("the deletion of the former Secret", env.Gone(env.Secret("second")))
				env.WaitHeld(x)
				env.ExpectData("db")
			})
		})
	}
}

func TestSecretThatIsOmittedAfterItsDatabaseJoinsTheHold(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		x := env.Start(readerLayouts["in one XR"](env, "password"), "db")
		secrets := env.Secrets("password")
		env.Omit("db")
		env.WaitOverdue(x)
		env.Omit("db", "password")
		env.WaitHeld(x, "db Protected Destroys", "password - Destroys")
		env.WaitOverdue(x)
		env.Omit()
		env.WaitHeld(x)
		env.ExpectPasswords(secrets...)
	})
}

func TestOmittedResourceIsHeldWhileADatabaseNamesItsConnectionSecret(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		generator := func(external string) map[string]any {
			return env.Provider.Manifest(buckettest.CacheKind, "", external, map[string]any{"writeConnectionSecretToRef": map[string]any{"name": "password"}})
		}
		x := env.Start(map[string]any{"first": generator("first"), "db": env.Reading("password")}, "db")
		secrets := env.Secrets("password")
		env.Omit("first")
		env.WaitHeld(x, "first - Destroys")
		env.WaitOverdue(x)
		env.Omit()
		env.WaitHeld(x)
		env.ExpectPasswords(secrets...)

		t.Log("A successor that writes the same Secret needs no confirmation.")
		env.Desire(x, map[string]any{"second": generator("second"), "db": env.Reading("password")})
		env.WaitDestroyed("first")
		env.WaitHealthy(x)
	})
}

// role returns a login that reads the Secret "password".
func role(env holdtest.Access) map[string]any {
	login := env.Login(buckettest.LoginKind, "reader")
	env.Must(unstructured.SetNestedField(login, "password", "spec", "forProvider", "passwordSecret"))
	return login
}

func TestSecretFollowsTheLoginOfANestedXRWithoutAHold(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		inner := map[string]any{"db": env.Database("db"), "reader": role(env)}
		x := env.StartWithLogins(env.Nest(map[string]any{"password": env.ComposedSecret("password")}, "child", inner), "reader")
		delete(inner, "reader")
		env.Desire(x, env.Nest(map[string]any{}, "child", inner))
		env.WaitRevoked("reader")
		env.WaitNoSecrets()
		env.Settle()
		if events := env.EventsFor(x); slices.ContainsFunc(events, func(e string) bool { return strings.Contains(e, commonv1.TypeDeletionsHeld) }) {
			t.Errorf("the removal caused a hold: %q", events)
		}
	})
}

func TestSecretOutlastsTheLoginThatIsOmittedWithIt(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		x := env.Start(map[string]any{"db": env.Database("db"), "reader": role(env), "password": env.ComposedSecret("password")}, "db")
		login, secrets := env.Managed("reader"), env.Secrets("password")
		env.MergePatch(login.DeepCopy(), `{"metadata":{"annotations":{"crossplane.io/paused":"true"}}}`) // Its deletion cannot finish.
		env.WaitPaused(login)
		env.Omit("reader", "password")
		env.Eventually("the Login's deletion", env.Deleting(login))
		env.Reconcile(x)
		env.ExpectPasswords(secrets...)

		env.MergePatch(login.DeepCopy(), `{"metadata":{"annotations":{"crossplane.io/paused":null}}}`)
		env.WaitRevoked("reader")
		env.WaitNoSecrets()
	})
}

func TestOmittedResourcesThatNameEachOthersSecretsAreDeleted(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		cache := func(own, other string) map[string]any {
			return env.Provider.Manifest(buckettest.CacheKind, "", own, map[string]any{
				"forProvider": map[string]any{"passwordSecret": other}, "writeConnectionSecretToRef": map[string]any{"name": own},
			})
		}
		env.Start(map[string]any{"first": cache("first", "second"), "second": cache("second", "first")})
		env.Secrets("first", "second")
		env.Omit("first", "second")
		env.WaitManaged(0)
		env.WaitNoSecrets()
	})
}

func TestSecretStaysWhileAUsageKeepsItsOmittedLogin(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		x := env.StartWithLogins(map[string]any{"password": env.ComposedSecret("password"), "db": env.Database("db"), "reader": role(env)}, "reader")
		usage := usagetest.Fixture{Env: env.Env}.AddUsage("keep", "of: %s, reason: needed", usagetest.Ref(env.Managed("reader")))
		secrets := env.Secrets("password")
		env.Omit("password", "reader")
		env.WaitSyncError(x, "in use")
		env.WaitOverdue(x)
		env.ExpectPasswords(secrets...)

		env.Delete(usage)
		env.WaitRevoked("reader")
		env.WaitNoSecrets()
	})
}

// loginOfKind returns the login "reader" with a connection Secret.
func loginOfKind(env holdtest.Access, kind schema.GroupVersionKind, secret string) map[string]any {
	login := env.Login(kind, "reader")
	env.Must(unstructured.SetNestedField(login, secret, "spec", "writeConnectionSecretToRef", "name"))
	return login
}

func TestSuccessorWaitsForItsConnectionSecret(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.XTeamKind)
		resources := map[string]any{
			"db": env.Instance(""), "reader": loginOfKind(env, buckettest.ClusterLoginKind, "reader"), "writer": env.Login(buckettest.ClusterLoginKind, "writer"),
		}
		claim := env.StartWithLogins(resources, "reader", "writer")
		old := env.Managed("reader")
		x := env.Object(env.Kind, env.Field(claim, "spec", "resourceRef", "name").(string))
		x.SetNamespace("")

		resources["reader"] = loginOfKind(env, buckettest.LoginKind, "moved")
		resources["added"] = env.Login(buckettest.ClusterLoginKind, "added")
		env.Desire(claim, resources)
		env.WaitSyncError(x, `waiting for Secret "`+env.Namespace+`/moved"`)
		env.Provider.LoginPassword("added")

		t.Log("No confirmation deletes the old Login yet, but other logins are still revoked.")
		env.Prune(claim, env.WaitHold(x).ID)
		env.WaitOverdue(x)
		if now := env.Managed("reader"); now.GetUID() != old.GetUID() || now.GetDeletionTimestamp() != nil {
			t.Fatalf("got the Login %v, want only the old one", now)
		}
		delete(resources, "writer")
		env.Desire(claim, resources)
		env.WaitRevoked("writer")

		copied := env.Secret("moved")
		copied.Object["type"], copied.Object["data"] = xr.SecretTypeConnection, env.Field(env.Secret("reader"), "data")
		env.Create(copied)
		env.Eventually("the old Login's deletion", env.Gone(old))
		env.WaitSynced(x)
		env.ExpectAccess("reader")
		env.ExpectField(copied, env.Field(env.Secret("reader"), "data", "password"), "data", "password")
	})
}

func TestExemptSuccessorDoesNotWaitForASecret(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.XTeamKind)
		env.Exempt()
		resources := map[string]any{"db": env.Instance(""), "reader": loginOfKind(env, buckettest.ClusterLoginKind, "reader")}
		claim := env.StartWithLogins(resources, "reader")
		resources["reader"] = loginOfKind(env, buckettest.LoginKind, "moved")
		env.Desire(claim, resources)
		env.WaitUID(env.Secret("moved"))
	})
}
