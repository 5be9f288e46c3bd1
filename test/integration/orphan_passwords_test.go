// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

// orphaningStack has a database with a connection Secret, and a composed Secret with its password.
func orphaningStack(env holdtest.Access) map[string]any {
	db := holdtest.Orphaning(env.Instance("connection"))
	env.Must(unstructured.SetNestedMap(db, map[string]any{"namespace": env.Namespace, "name": "token"}, "spec", "forProvider", "tokenSecretRef"))
	return map[string]any{"db": db, "token": env.ComposedSecret("token")}
}

func TestGarbageCollectorKeepsThePasswordsOfAnOrphanedDatabase(t *testing.T) {
	t.Parallel()
	for name, kind := range rootKinds {
		for propagation, option := range propagations {
			t.Run(name+"/"+propagation, func(t *testing.T) {
				env := newConsentEnv(t, kind)
				x := env.Start(orphaningStack(env.Access), "db")
				db, secrets := env.Managed("db"), env.Secrets("connection", "master", "token")
				env.Must(env.DeleteConfirmed(x, option))
				env.Eventually("the root's deletion", env.Gone(x))
				env.Eventually("the Bucket's deletion", env.Gone(db))
				env.WaitDetached(secrets...)
				env.ExpectData("db")

				t.Log("The Secrets go with their namespace, once that is confirmed.")
				env.ExpectDeletionDenied(env.NamespaceObject())
				env.ConfirmDeletion(env.NamespaceObject())
				env.DeleteNamespace(env.Namespace)
				env.WaitNoSecrets()
			})
		}
	}
}

// The test is serial, because it adds a kind.
func TestGarbageCollectorDeletesAnObjectOnlyOnceItOrphansThePassword(t *testing.T) {
	env := newConsentEnvOf(framework.New(t), framework.AppKind)
	env.Must(env.DeleteConfirmed(env.StartWithObjects()))
	env.FinalizeObject("token", "Observe")
	env.FinalizeObject("unnamed", "*")
	env.WaitManaged(0)
	env.ExpectData("db")
}

// The Bucket outlives its XR, so no reconcile precedes its deletion.
func TestDatabaseThatAUsageDelaysKeepsItsPasswords(t *testing.T) {
	env := newConsentEnv(t, framework.AppKind)
	x := env.Start(orphaningStack(env.Access), "db")
	db, secrets := env.Managed("db"), env.Secrets("connection", "master", "token")
	usages := usagetest.Fixture{Env: env.Env}
	usage := usages.AddUsage("keep", "of: %s, reason: needed, replayDeletion: true", usagetest.Ref(db))
	env.ConfirmDeletion(db)
	env.Eventually("the Usage to be enforced", func() (bool, string) {
		return apierrors.IsConflict(env.Client.Delete(t.Context(), db, client.DryRunAll)), "the deletion is allowed"
	})
	env.Must(env.DeleteConfirmed(x))
	env.Eventually("the XR's deletion", env.Gone(x))
	usages.WaitAttempt(db, "Background")

	env.Delete(usage)
	env.Eventually("the Bucket's deletion", env.Gone(db))
	env.WaitDetached(secrets...)
	env.ExpectData("db")
}

// The test is serial, because it stops the operator.
func TestOutageBlocksOnlyTheCollectionOfKeptSecrets(t *testing.T) {
	env := newConsentEnvOf(framework.New(t), framework.AppKind)
	resources := orphaningStack(env.Access)
	resources["reader"] = env.Login(buckettest.LoginKind, "reader")
	x := env.StartWithLogins(resources, "reader")
	db, secrets := env.Managed("db"), env.Secrets("connection", "master", "token")
	env.ConfirmDeletion(db)
	framework.SharedCluster().Operator.RestartAfter(func() {
		t.Log("A user can delete a kept Secret, and the collector can delete any other.")
		env.Must(env.Client.Delete(t.Context(), secrets[0]))
		env.Must(env.Client.Delete(t.Context(), env.Managed("reader")))
		env.Eventually("the deletion of the login's Secret", env.Gone(env.Secret("reader")))

		env.Must(env.Client.Delete(t.Context(), db))
		env.Eventually("the Bucket's deletion", env.Gone(db))
		env.Consistently("the generated password stays", time.Second, env.Intact(secrets[1], secrets[1].GetUID()))
	})
	env.WaitHealthy(x)
	env.ExpectPasswords(secrets[1:]...)
	env.ExpectData("db")
}

func TestImportInTheOrderOfKindsCreatesNoSecondBucket(t *testing.T) {
	env := newConsentEnvOf(framework.New(t), framework.XTeamKind)
	claim := env.Start(map[string]any{"db": env.Provider.Manifest(buckettest.ClusterBucketKind, "", "", nil)})
	db := env.Managed("db")
	env.Provider.Write(db.GetName(), "rows of "+db.GetName())
	backup := env.BackUpAndLose(claim, env.xrOf(claim), db)

	env.Restore([]*unstructured.Unstructured{backup[2], backup[0]})
	env.WaitConditionMessage(claim, commonv1.TypeSynced, "to be restored")
	env.Restore(backup[1:2])
	env.ApproveRestore(env.Kind)
	env.WaitHealthy(claim)
	env.WaitManaged(1)
	if now := env.Managed("db"); now.GetName() != db.GetName() {
		t.Errorf("the claim has the Bucket %s, want %s", now.GetName(), db.GetName())
	}
	env.ExpectData(db.GetName())
}
