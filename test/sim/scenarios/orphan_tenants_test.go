// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestOnlyTheSameTeamTakesOverTheSecretsOfAPrunedDatabase(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.XTeamKind)
		resources := map[string]any{"db": holdtest.Orphaning(env.Instance("connection"))}
		claim := env.Start(resources, "db")
		db, secrets := env.Managed("db"), env.Secrets("connection", "master")
		env.Desire(claim, map[string]any{})
		env.Prune(claim, env.WaitHeld(xrOf(env, claim), "db Protected Orphans"))
		env.WaitManaged(0)
		env.WaitDetached(secrets...)

		other := env.Root(resources)
		other.SetNamespace(framework.New(t).Namespace)
		env.Create(other)
		env.WaitSyncError(xrOf(env, other), "password of an orphaned external resource", v1.AnnotationApproveRestore)
		env.WaitManaged(0)
		env.Delete(other)

		env.Desire(claim, resources)
		env.ExpectPublished(db, "connection")
		env.ExpectPasswords(secrets...)
	})
}

func TestWaitingTeamDoesNotTakeOverTheSecretsOfADeletedClaim(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.XTeamKind)
		resources := map[string]any{"db": holdtest.Orphaning(env.Instance("connection"))}
		claim := env.Start(resources, "db")
		db, secrets := env.Managed("db"), env.Secrets("connection", "master")
		other := env.Root(resources)
		other.SetNamespace(framework.New(t).Namespace)
		env.Create(other)
		waiting := xrOf(env, other)
		env.WaitSyncError(waiting, managedElsewhere)

		t.Log("A terminating Bucket that orphans stops no other XR, but still owns its Secrets.")
		env.MergePatch(db.DeepCopy(), `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
		env.WaitPaused(db)
		env.Must(env.DeleteConfirmed(claim))
		env.WaitSyncError(waiting, "password of an orphaned external resource", v1.AnnotationApproveRestore)

		env.MergePatch(db.DeepCopy(), `{"metadata":{"annotations":{%q:null}}}`, v1.AnnotationPaused)
		env.WaitDetached(secrets...)
		env.Reconcile(waiting)
		env.WaitManaged(0)
	})
}

func TestTeamReadsTheKeptSecretOfALivingClaim(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.XTeamKind)
		env.Start(map[string]any{"db": holdtest.Orphaning(env.Instance("connection"))}, "db")
		env.Secrets("connection")
		replica := env.Reading("connection")
		replica["metadata"].(map[string]any)["annotations"].(map[string]any)[v1.AnnotationExternalName] = "replica"
		other := env.Root(map[string]any{"replica": replica})
		other.SetNamespace(framework.New(t).Namespace)
		env.Create(other)
		env.WaitHealthy(other)
	})
}

func TestTeamDoesNotPointItsDatabaseAtTheKeptSecretOfAnother(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.XTeamKind)
		claim := env.Start(map[string]any{"db": holdtest.Orphaning(env.Instance("connection"))}, "db")
		secrets := env.Secrets("connection")
		env.Must(env.DeleteConfirmed(claim))
		env.WaitManaged(0)
		env.WaitDetached(secrets...)

		cache := func(secret string) map[string]any {
			ref := map[string]any{"namespace": env.Namespace, "name": secret}
			return map[string]any{"cache": env.Provider.Manifest(buckettest.ClusterCacheKind, "", "cache", map[string]any{"writeConnectionSecretToRef": ref})}
		}
		other := env.Root(cache("own"))
		other.SetNamespace(framework.New(t).Namespace)
		env.Create(other)
		env.WaitHealthy(other)
		env.Desire(other, cache("connection"))
		env.WaitSyncError(xrOf(env, other), "password of an orphaned external resource", v1.AnnotationApproveRestore)
		env.WaitDetached(secrets...)
	})
}

func TestClaimDoesNotTakeOverTheKeptSecretOfAnXRWithoutAClaim(t *testing.T) {
	label.Mark(t, label.Long)
	for name, remove := range map[string]func(holdtest.Access, *unstructured.Unstructured){
		"deleted": func(env holdtest.Access, x *unstructured.Unstructured) { env.Must(env.DeleteConfirmed(x)) },
		"pruned": func(env holdtest.Access, x *unstructured.Unstructured) {
			env.Desire(x, map[string]any{})
			env.Prune(x, env.WaitHeld(x, "db Protected Orphans"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.XTeamKind)
				resources := map[string]any{"db": holdtest.Orphaning(env.Instance("connection"))}
				x := startWithoutClaim(env, "first", resources)
				db, secrets := env.Managed("db"), env.Secrets("connection", "master")
				remove(env, x)
				env.WaitManaged(0)
				env.WaitDetached(secrets...)

				claim := env.Root(resources)
				env.Create(claim)
				env.WaitSyncError(xrOf(env, claim), "password of an orphaned external resource", v1.AnnotationApproveRestore)
				env.WaitManaged(0)
				env.Delete(claim)

				startWithoutClaim(env, "second", resources)
				env.ExpectPublished(db, "connection")
				env.ExpectPasswords(secrets...)

				t.Log("A claim may read the generated password, although its Secret gets no owner again.")
				replica := env.Reading("master")
				env.Must(unstructured.SetNestedField(replica, "replica", "metadata", "annotations", v1.AnnotationExternalName))
				reader := env.Root(map[string]any{"replica": replica})
				reader.SetName("reader")
				env.Create(reader)
				env.WaitHealthy(reader)
			})
		})
	}
}
