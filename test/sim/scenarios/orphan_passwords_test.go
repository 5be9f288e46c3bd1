// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

var propagations = []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground}

// withPolicy returns a fixture whose Composition has the deletion policy, which may be empty.
func withPolicy(t *testing.T, kind schema.GroupVersionKind, policy v1.DeletionPolicy) holdtest.Access {
	t.Helper()
	env := holdtest.NewAccess(t, kind)
	env.ServeFunction("teardown", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		if (&unstructured.Unstructured{Object: respond.Observed(req)}).GetDeletionTimestamp() != nil {
			return respond.To(req), nil
		}
		return holdtest.Function(req)
	})
	framework.Update(env.Env, env.Composition, func(c *v1.Composition) {
		c.Spec.DeletionPolicy = policy
		c.Spec.Pipeline[0] = framework.Step(env.FunctionName("teardown"), map[string]any{})
	})
	return env
}

// orphaningStack has each kind of Secret: a connection Secret, a generated password and a composed Secret.
func orphaningStack(env holdtest.Access) map[string]any {
	db := holdtest.Orphaning(env.Instance("connection"))
	env.Must(unstructured.SetNestedMap(db, map[string]any{"namespace": env.Namespace, "name": "token"}, "spec", "forProvider", "tokenSecretRef"))
	return map[string]any{"db": db, "token": env.ComposedSecret("token"), "unnamed": env.ComposedSecret("unnamed")}
}

func TestOrphanedDatabaseKeepsItsPasswordsWhenItsXRIsDeleted(t *testing.T) {
	t.Parallel()
	for _, policy := range []v1.DeletionPolicy{"", v1.DeletionForeground, v1.DeletionPipeline} {
		for _, propagation := range propagations {
			t.Run(fmt.Sprintf("policy=%s,%s", policy, propagation), func(t *testing.T) {
				framework.Scenario(t, func(t *testing.T) {
					env := withPolicy(t, framework.AppKind, policy)
					x := env.Start(orphaningStack(env), "db")
					db, secrets := env.Managed("db"), env.Secrets("connection", "master", "token")

					env.Must(env.DeleteConfirmed(x, client.PropagationPolicy(propagation)))
					env.Eventually("the XR's deletion", env.Gone(x))
					env.Eventually("the Bucket's deletion", env.Gone(db))
					env.Eventually("the deletion of a Secret that nothing names", env.Gone(env.Secret("unnamed")))
					env.WaitDetached(secrets...)
					env.ExpectData("db")

					t.Log("A new XR of the team takes all of them back.")
					x = env.Composite("root", orphaningStack(env))
					env.Create(x)
					env.WaitHealthy(x)
					env.ExpectPublished(db, "connection")
					env.ExpectPasswords(secrets...)
				})
			})
		}
	}
}

// The garbage collector reaches the Secret, and admission detaches it. The API server then repeats admission
// for the changed Secret, and before Kubernetes 1.34 the request has no precondition that would stop it.
func TestComposedPasswordSurvivesARepeatedAdmission(t *testing.T) {
	label.Mark(t, label.Real)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		x := env.Start(map[string]any{"db": holdtest.Orphaning(env.Reading("token")), "token": env.ComposedSecret("token")}, "db")
		token := env.Secrets("token")[0]

		env.Must(env.DeleteConfirmed(x))
		env.WaitManaged(0)
		env.WaitDetached(token)

		t.Log("The request of an old garbage collector is denied on any version.")
		options := &client.DeleteOptions{Preconditions: metav1.NewUIDPreconditions(string(token.GetUID()))}
		if err := env.AsGarbageCollector().Delete(t.Context(), token.DeepCopy(), options); !apierrors.IsConflict(err) {
			t.Errorf("deleting the detached Secret: got the error %v, want a denial", err)
		}
		env.ExpectPasswords(token)
		env.ExpectData("db")

		t.Log("A user can delete the Secret.")
		env.Must(env.Client.Delete(t.Context(), token))
	})
}

func TestOrphanedDatabaseKeepsItsPasswordsBelowAClaim(t *testing.T) {
	t.Parallel()
	for _, propagation := range propagations {
		t.Run(string(propagation), func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.XTeamKind)
				inner := orphaningStack(env)
				outer := map[string]any{"token": inner["token"]} // The parent composes the Secret that its child names.
				delete(inner, "token")
				claim := env.Start(env.Nest(outer, env.Namespace, inner), "db")
				env.SetSpecFields(claim, map[string]any{"compositeDeletePolicy": string(propagation)})
				db, secrets := env.Managed("db"), env.Secrets("connection", "master", "token")

				env.Must(env.DeleteConfirmed(claim))
				env.Eventually("the Bucket's deletion", env.Gone(db))
				env.Eventually("the claim's deletion", env.Gone(claim))
				env.WaitDetached(secrets...)
				env.ExpectData("db")
			})
		})
	}
}

func TestOrphanedDatabaseKeepsItsPasswordsWhenItIsDeletedItself(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		x := env.Start(map[string]any{"db": env.Instance("connection")}, "db")
		db, secrets := env.Managed("db"), env.Secrets("connection", "master")

		env.MergePatch(x, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
		env.WaitPaused(x)
		env.MergePatch(db.DeepCopy(), `{"spec":{"managementPolicies":["Observe","Create","Update","LateInitialize"]}}`)
		env.Settle()
		env.Must(env.DeleteConfirmed(db.DeepCopy()))
		env.WaitDetached(secrets...)

		env.MergePatch(x, `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused)
		env.ExpectPublished(db, "connection")

		t.Log("The new Bucket does not orphan, but cannot remove the label of the former one.")
		env.Settle()
		env.Must(env.DeleteConfirmed(x))
		env.WaitManaged(0)
		env.WaitDetached(secrets...)
	})
}

func TestOrphanedDatabaseKeepsItsPasswordsIfItsPolicyChangedDuringAnOutage(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		x := env.Start(map[string]any{"db": env.Instance("connection")}, "db")
		db, secrets := env.Managed("db"), env.Secrets("connection", "master")
		env.ConfirmDeletion(x)
		env.Cluster.Operator.RestartAfter(func() {
			env.MergePatch(db.DeepCopy(), `{"spec":{"managementPolicies":["Observe","Create","Update","LateInitialize"]}}`)
			env.Must(env.Client.Delete(t.Context(), x))
		})
		env.Eventually("the Bucket's deletion", env.Gone(db))
		env.WaitDetached(secrets...)
		env.ExpectData("db")
	})
}

func TestOrphanedDatabaseKeepsItsPasswordsWithoutAComposition(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		x := env.Start(map[string]any{"db": env.Instance("connection")}, "db")
		db, secrets := env.Managed("db"), env.Secrets("connection", "master")
		env.Delete(env.Composition)
		env.WaitSyncError(x)
		env.MergePatch(db.DeepCopy(), `{"spec":{"managementPolicies":["Observe","Create","Update","LateInitialize"]}}`)
		env.Settle()
		env.Must(env.DeleteConfirmed(x, client.PropagationPolicy(metav1.DeletePropagationForeground)))
		env.Eventually("the Bucket's deletion", env.Gone(db))
		env.WaitDetached(secrets...)
		env.ExpectData("db")
	})
}

func TestOnlyTheSameTeamTakesOverAKeptSecret(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.XTeamKind)
		resources := map[string]any{"db": holdtest.Orphaning(env.Instance("connection"))}
		claim := env.Start(resources, "db")
		db, secrets := env.Managed("db"), env.Secrets("connection", "master")
		env.Must(env.DeleteConfirmed(claim))
		env.WaitManaged(0)
		env.WaitDetached(secrets...)

		other := env.Composite("root", resources)
		other.SetKind(framework.TeamKind.Kind)
		other.SetNamespace(framework.New(t).Namespace)
		env.Create(other)
		env.WaitCondition(other, "Synced", "Unknown", "CompositeFailed")
		x := env.Object(env.Kind, env.Field(other, "spec", "resourceRef", "name").(string))
		x.SetNamespace("")
		env.WaitSyncError(x, "password of an orphaned external resource", v1.AnnotationApproveRestore)
		env.WaitManaged(0)
		env.Delete(other)

		env.Start(resources)
		env.ExpectPublished(db, "connection")
		env.ExpectPasswords(secrets...)
	})
}

func TestOmittedLoginThatOrphansKeepsItsPasswords(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		resources := env.Resources("db")
		resources["reader"] = holdtest.Orphaning(env.Login(buckettest.LoginKind, "reader"))
		x := env.StartWithLogins(resources, "reader")
		login, secrets := env.Managed("reader"), env.Secrets("reader")

		env.Omit("reader")
		env.Eventually("the Login's deletion", env.Gone(login))
		env.WaitDetached(secrets...)
		env.WaitHeld(x)

		env.Omit()
		env.WaitManaged(2)
		env.WaitHealthy(x)
		env.ExpectAccess("reader")
	})
}

func TestXRTakesBackTheComposedSecretOfAnOrphanedResource(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		x := env.Start(orphaningStack(env), "db")
		db, secrets := env.Managed("db"), env.Secrets("connection", "master", "token")

		env.Omit("db", "token", "unnamed")
		env.Prune(x, env.WaitHeld(x, "db Protected Orphans", "token Together Orphans", "unnamed Together Destroys"))
		env.Eventually("the Bucket's deletion", env.Gone(db))
		env.WaitDetached(secrets...)
		env.WaitHeld(x)

		env.Omit()
		env.ExpectPublished(db, "connection")
		env.WaitHealthy(x)
		env.ExpectPasswords(secrets...)
		if !metav1.IsControlledBy(env.Get(secrets[2]), env.Get(x)) {
			t.Error("the XR has not taken back its Secret")
		}
	})
}

func TestObjectOrphansTheSecretOfAnOrphanedDatabase(t *testing.T) {
	label.Mark(t, label.Long)
	finish := func(env holdtest.Access) {
		env.FinalizeObject("token", "Observe")
		env.FinalizeObject("unnamed", "*")
		env.WaitManaged(0)
		env.ExpectData("db")
	}
	for _, policy := range []v1.DeletionPolicy{"", v1.DeletionForeground, v1.DeletionPipeline} {
		for _, propagation := range propagations {
			t.Run(fmt.Sprintf("policy=%s,%s", policy, propagation), func(t *testing.T) {
				framework.ExclusiveScenario(t, func(t *testing.T) {
					env := withPolicy(t, framework.AppKind, policy)
					x := env.StartWithObjects()
					env.Must(env.DeleteConfirmed(x, client.PropagationPolicy(propagation)))
					finish(env)
					env.Eventually("the XR's deletion", env.Gone(x))
				})
			})
		}
	}
	t.Run("pruned", func(t *testing.T) {
		framework.ExclusiveScenario(t, func(t *testing.T) {
			env := holdtest.NewAccess(t, framework.AppKind)
			x := env.StartWithObjects()
			env.Omit("db", "token", "unnamed")
			env.Prune(x, env.WaitHeld(x, "db Protected Orphans", "token Together Orphans", "unnamed Together Destroys"))
			finish(env)
			env.WaitHeld(x)
		})
	})
}

func TestDeletionLeavesNoSecretUnlessItsDatabaseNeedsIt(t *testing.T) {
	t.Parallel()
	setPolicies := func(env holdtest.Access, x *unstructured.Unstructured, policy string) {
		resources := orphaningStack(env)
		env.Must(unstructured.SetNestedStringSlice(resources, []string{policy}, "db", "spec", "managementPolicies"))
		env.Desire(x, resources)
		env.Eventually("the policy", env.HasField(env.Managed("db"), []any{policy}, "spec", "managementPolicies"))
	}
	for name, change := range map[string]func(holdtest.Access, *unstructured.Unstructured){
		"destroys": func(env holdtest.Access, x *unstructured.Unstructured) { setPolicies(env, x, "*") },
		"exempt":   func(env holdtest.Access, _ *unstructured.Unstructured) { env.Exempt() },
	} {
		for _, propagation := range propagations {
			t.Run(fmt.Sprintf("%s,%s", name, propagation), func(t *testing.T) {
				framework.Scenario(t, func(t *testing.T) {
					env := holdtest.NewAccess(t, framework.AppKind)
					x := env.Start(orphaningStack(env), "db")
					secrets := env.Secrets("connection", "master", "token")
					change(env, x)
					for _, secret := range secrets {
						env.Eventually("no label on "+secret.GetName(), env.HasField(secret, nil, "metadata", "labels", "crosswatch.io/kept-for"))
					}
					env.Must(env.DeleteConfirmed(x, client.PropagationPolicy(propagation)))
					env.Eventually("the XR's deletion", env.Gone(x))
					env.WaitManaged(0)
					env.WaitNoSecrets()
				})
			})
		}
	}
}

func TestNamespaceWithAnOrphaningDatabaseFinishesItsDeletion(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		env.Start(orphaningStack(env), "db")
		env.Secrets("connection", "master", "token")
		env.Must(env.DeleteConfirmed(env.NamespaceObject()))
		env.WaitManaged(0)
		env.WaitNoSecrets()
		env.Eventually("the namespace's deletion", env.Gone(env.NamespaceObject()))
		env.ExpectData("db")
	})
}

func TestOrphaningResourceLabelsNoSecretOfAnotherRoot(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		other := env.Composite("other", map[string]any{"token": env.ComposedSecret("token")})
		env.Create(other)
		token := env.Secrets("token")[0]
		env.Start(map[string]any{"db": orphaningStack(env)["db"]}, "db")
		env.Secrets("connection", "master")
		env.ExpectField(token, token.GetResourceVersion(), "metadata", "resourceVersion")
	})
}
