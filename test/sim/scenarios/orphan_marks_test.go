// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

const orphanByHand = `{"spec":{"managementPolicies":["Observe","Create","Update","LateInitialize"]}}`

// expectPasswordInSomeSecret checks that some Secret in the namespace has the password of the Secret, which was read earlier.
func expectPasswordInSomeSecret(env holdtest.Access, secret *unstructured.Unstructured) {
	env.T.Helper()
	want, _, _ := unstructured.NestedString(secret.Object, "data", "password")
	var all corev1.SecretList
	env.Must(env.Client.List(env.T.Context(), &all, client.InNamespace(env.Namespace)))
	if !slices.ContainsFunc(all.Items, func(s corev1.Secret) bool { return base64.StdEncoding.EncodeToString(s.Data["password"]) == want }) {
		env.T.Errorf("none of %d Secrets has the password that was in %s", len(all.Items), secret.GetName())
	}
}

func publishingDatabase(env holdtest.Access, external string) map[string]any {
	return env.ManagedWith(external, "writeConnectionSecretToRef: {name: connection}")
}

// generatingDatabase returns a database that generates its password in its own Secret, and writes it to "connection".
func generatingDatabase(env holdtest.Access, external string) map[string]any {
	return env.Provider.Manifest(buckettest.BucketKind, "", external, map[string]any{
		"forProvider": buckettest.GeneratedPassword(env.Namespace, "master-"+external), "writeConnectionSecretToRef": map[string]any{"name": "connection"},
	})
}

func TestSuccessorSavesThePasswordOfADatabaseThatIsOrphanedLater(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		x := env.Start(map[string]any{"old": generatingDatabase(env, "old")}, "old")
		env.Secrets("connection")
		// The database now has its password only in the connection Secret.
		env.Desire(x, map[string]any{"old": publishingDatabase(env, "old")})
		env.Eventually("no reference", env.HasField(env.Managed("old"), nil, "spec", "forProvider", "passwordSecretRef"))
		env.Settle()
		env.Delete(env.Secret("master-old"))
		secret := env.Secrets("connection")[0]

		env.Desire(x, map[string]any{"new": generatingDatabase(env, "new")})
		id := env.WaitHeld(x, "old Protected Destroys")
		env.Managed("new")
		env.Prune(env.Managed("old"), xr.OrphanEntry(id))
		env.WaitHeld(x, "old Protected Orphans")
		env.Prune(x, id)
		env.WaitHeld(x)
		env.Provider.Poll()
		env.WaitManaged(1)
		env.ExpectData("old")
		expectPasswordInSomeSecret(env, secret)
	})
}

func TestTeardownKeepsPasswordsDespiteALaggingCache(t *testing.T) {
	label.Mark(t, label.Long)
	for _, policy := range []v1.DeletionPolicy{"", v1.DeletionBackground, v1.DeletionForeground, v1.DeletionPipeline} {
		for name, watches := range map[string]faults.Predicate{
			"buckets": scenario.WatchesOf(buckettest.BucketKind),
			"secrets": faults.All(faults.Watches, faults.Resource("", "secrets")),
		} {
			t.Run(fmt.Sprintf("policy=%s,%s", policy, name), func(t *testing.T) {
				framework.ExclusiveScenario(t, func(t *testing.T) {
					env := withPolicy(t, framework.AppKind, policy)
					resources := orphaningStack(env)
					unstructured.RemoveNestedField(resources, "db", "spec", "managementPolicies")
					x := env.Start(resources, "db")
					db, secrets := env.Managed("db"), env.Secrets("connection", "master", "token")
					env.ConfirmDeletion(x)
					env.Settle()

					proxy := env.Cluster.Operator.Proxy
					proxy.Freeze(watches)
					env.MergePatch(db.DeepCopy(), orphanByHand)
					env.Must(env.Client.Delete(t.Context(), x))
					<-time.After(time.Second)
					proxy.Cut(faults.Abruptly, watches)
					env.Eventually("the Bucket's deletion", env.Gone(db))
					env.Eventually("the XR's deletion", env.Gone(x))
					env.ExpectData("db")
					for _, secret := range secrets {
						if ok, observed := env.Intact(secret, secret.GetUID())(); !ok {
							t.Errorf("Secret %s: %s", secret.GetName(), observed)
						}
					}
				})
			})
		}
	}
}

func TestForegroundPolicyKeepsAComposedPasswordAfterAnOutage(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := withPolicy(t, framework.AppKind, v1.DeletionForeground)
		x := env.Start(map[string]any{"db": env.Reading("token"), "token": env.ComposedSecret("token")}, "db")
		db, token := env.Managed("db"), env.Secrets("token")[0]
		env.ConfirmDeletion(x)
		env.Cluster.Operator.RestartAfter(func() {
			env.MergePatch(db.DeepCopy(), orphanByHand)
			env.Must(env.Client.Delete(t.Context(), x))
		})
		env.Eventually("the XR's deletion", env.Gone(x))
		env.ExpectData("db")
		env.ExpectPasswords(token)
	})
}

func TestLeftoverLabelComesToRestWithTwoHeldReaders(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		resources := map[string]any{"db": holdtest.Orphaning(env.Instance(""))}
		x := env.Start(resources, "db")
		master := env.Secrets("master")[0]
		env.Must(env.DeleteConfirmed(x))
		env.WaitManaged(0)
		env.WaitDetached(master)
		env.Start(resources)

		var readers []*unstructured.Unstructured
		for _, name := range []string{"a", "b"} {
			replica := env.Reading("master")
			env.Must(unstructured.SetNestedField(replica, name, "metadata", "annotations", v1.AnnotationExternalName))
			reader := env.Composite(name, map[string]any{name: replica})
			env.Create(reader)
			env.WaitHealthy(reader)
			readers = append(readers, reader)
		}
		env.Omit("a", "b")
		for _, reader := range readers {
			env.WaitHold(reader)
		}
		env.WaitAtRest()
		env.ExpectField(master, nil, "metadata", "labels", xr.LabelLeftover)
		env.Consistently("no write of the Secret", time.Minute, env.HasField(master, env.Get(master).GetResourceVersion(), "metadata", "resourceVersion"))
	})
}

func TestClusterXRReadsItsOwnSecretThatANamespacedChildKeeps(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		composition := installation.Composition(framework.ClusterAppKind, framework.Step(env.FunctionName("omit"), map[string]any{}))
		composition.Name = env.Namespace + "-cluster"
		env.Create(composition)
		resources := env.Nest(map[string]any{"password": env.ComposedSecret("password")}, "child",
			map[string]any{"db": holdtest.Orphaning(env.Reading("password"))})
		x, spec := env.Object(framework.ClusterAppKind, env.Namespace), framework.ComposedBy(composition.Name)
		x.SetNamespace("")
		spec["resources"], x.Object["spec"] = resources, spec
		env.Create(x)
		env.WaitHealthy(x)
		waitKeptFor(env, env.Secrets("password")[0], env.Managed("db").GetUID())

		resources["other"] = sharingReader(env, "other")
		env.Desire(x, resources)
		env.Settle()
		if synced := env.Condition(x, "Synced"); synced["status"] != "True" {
			t.Errorf("the XR has stopped: %v", synced["message"])
		}
	})
}

func TestUnreadableResourceDoesNotHoldADeletion(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		x := env.Start(map[string]any{"db": env.Instance("connection")}, "db")
		env.Secrets("connection")
		env.ConfirmDeletion(x)
		env.Settle()
		// The API server answers like this while the provider's conversion webhook is down.
		outage := env.Cluster.Operator.Proxy.Inject(faults.Fault{Status: http.StatusInternalServerError, On: func(r faults.Request) bool {
			return r.Verb == "get" && r.Resource == "buckets"
		}})
		defer outage.Heal()
		env.Must(env.Client.Delete(t.Context(), x))
		env.Eventually("the XR's deletion", env.Gone(x))
	})
}

func TestDeniedLabelDelaysDeletionsButNoApply(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.Access{Fixture: holdtest.New(t, framework.AppKind, "0s")}
		denied := env.Cluster.Operator.Proxy.Inject(faults.Fault{Status: http.StatusForbidden, On: faults.All(faults.Writes, faults.Resource("", "secrets"))})
		defer denied.Heal()
		config := env.Object(corev1.SchemeGroupVersion.WithKind("ConfigMap"), "config")
		x := env.Root(map[string]any{"db": holdtest.Orphaning(env.Instance("connection")), "config": config.DeepCopy().Object})
		env.Create(x)
		env.WaitUID(config)
		env.WaitSyncError(x, "cannot update the label")
		env.Omit("config")
		env.Consistently("the ConfigMap", 10*time.Second, env.Intact(config, env.Get(config).GetUID()))
		denied.Heal()
		env.Reconcile(x)
		env.Eventually("the ConfigMap's deletion", env.Gone(config))
	})
}

func TestInlineValueIsNotRequestedAsASecret(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		db := holdtest.Orphaning(env.Database("db"))
		env.Must(unstructured.SetNestedField(db, "hunter2", "spec", "forProvider", "clientSecret"))
		x := env.Start(map[string]any{"db": db}, "db")
		requests := env.Cluster.Operator.Proxy.Inject(faults.Fault{Delay: time.Millisecond, On: func(r faults.Request) bool { return r.Name == "hunter2" }})
		defer requests.Heal()
		env.Must(env.DeleteConfirmed(x))
		env.Eventually("the XR's deletion", env.Gone(x))
		if requests.Hits() > 0 {
			t.Errorf("%d requests have the inline value in their URL", requests.Hits())
		}
	})
}

func TestWaitingTeamStopsAtASecretThatIsKeptLater(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.XTeamKind)
		claim := env.Start(map[string]any{"db": env.Instance("connection")}, "db")
		secret := env.Secrets("connection")[0]
		ref := map[string]any{"namespace": env.Namespace, "name": "connection"}
		other := env.Root(map[string]any{"cache": env.Provider.Manifest(buckettest.ClusterCacheKind, "", "cache", map[string]any{"writeConnectionSecretToRef": ref})})
		other.SetNamespace(framework.New(t).Namespace)
		env.Create(other)
		cache := env.Managed("cache")

		env.Desire(claim, map[string]any{"db": holdtest.Orphaning(env.Instance("connection"))})
		waitKeptFor(env, secret, env.Managed("db").GetUID())
		db := env.Managed("db")
		env.Must(env.DeleteConfirmed(claim))
		env.Eventually("the Bucket's deletion", env.Gone(db))
		env.Eventually("the provider to adopt the Secret", func() (bool, string) {
			env.Provider.Poll()
			return metav1.IsControlledBy(env.Get(secret), cache), fmt.Sprint(env.Get(secret).GetOwnerReferences())
		})
		env.WaitSyncError(xrOf(env, other), "password of an orphaned external resource", v1.AnnotationApproveRestore)
		env.ExpectField(secret, env.Namespace, "metadata", "labels", v1.LabelClaimNamespace)
		expectPasswordInSomeSecret(env, secret)
	})
}

func TestNewXRCopiesTheKeptSecretThatItsObjectOverwrites(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.AppKind)
		x := env.StartWithObjects()
		resources, token := env.Field(x, "spec", "resources").(map[string]any), env.Secrets("token")[0]
		t.Log("Until the provider reports its UID, the Secret may only have the name of one in another cluster.")
		env.ExpectField(token, nil, "metadata", "labels", xr.LabelKeptFor)
		status := fmt.Appendf(nil, `{"status":{"atProvider":{"manifest":{"metadata":{"uid":%q}}}}}`, token.GetUID())
		env.Must(env.Client.Status().Patch(t.Context(), env.Object(buckettest.ObjectKind, "token"), client.RawPatch(types.MergePatchType, status)))
		waitKeptFor(env, token, env.Managed("db").GetUID())

		env.Must(env.DeleteConfirmed(x))
		env.FinalizeObject("token", "Observe")
		env.FinalizeObject("unnamed", "*")
		env.WaitManaged(0)
		env.ExpectField(token, "true", "metadata", "labels", xr.LabelLeftover)

		env.Create(env.Root(resources))
		env.WaitUID(env.Object(buckettest.ObjectKind, "token"))
		env.Delete(token)
		expectPasswordInSomeSecret(env, token)
	})
}
