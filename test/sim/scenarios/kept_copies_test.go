// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func expectCopies(env *holdtest.Databases, source holdtest.Source, count int) []corev1.Secret {
	env.T.Helper()
	copies := env.CopiesOf(string(source))
	if len(copies) != count {
		env.T.Fatalf("Secret %s has the copies %q, want %d", source, holdtest.NamesOf(copies), count)
	}
	return copies
}

// waitCopyEvent lists all namespaces, because a cluster-scoped XR has its events outside the test's.
func waitCopyEvent(env *holdtest.Databases, x *unstructured.Unstructured) {
	env.T.Helper()
	uid := env.Get(x).GetUID()
	env.Eventually("the event of the copy", func() (bool, string) {
		var events eventsv1.EventList
		env.Must(env.Client.List(env.T.Context(), &events))
		return slices.ContainsFunc(events.Items, func(e eventsv1.Event) bool { return e.Regarding.UID == uid && e.Reason == "SecretCopied" }), "none"
	})
}

func TestXRCopiesAKeptSecretThatItsNewDatabaseOverwrites(t *testing.T) {
	label.Mark(t, label.Real)
	const name = string(holdtest.Published)
	inEachLayout(t, []holdtest.Source{holdtest.Published}, func(env *holdtest.Databases) {
		env.Apply(holdtest.Orphan)
		env.MergePatch(env.Secret(name), `{"metadata":{"labels":{"app":"shop","app.kubernetes.io/instance":"shop"}}}`)
		env.Remove()
		source := expectOnlySecret(env)

		env.Apply(holdtest.Orphan)
		if env.PasswordIn(name) == string(source.Data["password"]) {
			env.T.Fatal("the second database has not overwritten the password")
		}
		saved := expectCopies(env, holdtest.Published, 1)[0]
		if diff := cmp.Diff(source.Data, saved.Data); diff != "" || saved.Type != corev1.SecretTypeOpaque || len(saved.OwnerReferences) > 0 {
			env.T.Errorf("the copy has the type %s, the owners %v, and this data (-source +copy):\n%s", saved.Type, saved.OwnerReferences, diff)
		}
		want := map[string]string{xr.LabelKeptFor: "permanent", holdtest.LabelLeftover: "true", v1.LabelClaimNamespace: env.Namespace}
		if !maps.Equal(saved.Labels, want) {
			env.T.Errorf("the copy has the labels %v, want %v", saved.Labels, want)
		}
		waitCopyEvent(env, env.Composer())

		env.T.Log("Later changes of the Secret, the managed resource and the XR copy nothing.")
		env.MergePatch(env.Secret(name), `{"stringData":{"port":"5432"}}`)
		env.Edit = func(db map[string]any) {
			env.Must(unstructured.SetNestedField(db, "large", "spec", "forProvider", "size"))
		}
		env.Change(holdtest.Orphan)
		env.Eventually("the change", env.HasField(env.Managed(name), "large", "spec", "forProvider", "size"))
		env.Remove()
		expectCopies(env, holdtest.Published, 1)

		env.T.Log("A third database needs another copy, because the data has changed.")
		env.Apply(holdtest.Orphan)
		expectCopies(env, holdtest.Published, 2)
	})
}

func expectOnlySecret(env *holdtest.Databases) corev1.Secret {
	env.T.Helper()
	secrets := env.ListSecrets()
	if len(secrets) != 1 {
		env.T.Fatalf("got the Secrets %q, want one", holdtest.NamesOf(secrets))
	}
	return secrets[0]
}

func TestXRUsesNoKeptSecretUntilItHasSavedACopy(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for _, source := range []holdtest.Source{holdtest.Published, holdtest.Composed} {
		t.Run(string(source), func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewDatabases(framework.Parallel(t), holdtest.Layout{}, source)
				env.Apply(holdtest.Orphan)
				env.Remove()
				secret := env.Secrets(string(source))[0]

				copying := env.Cluster.Operator.Proxy.Inject(faults.Fault{Status: http.StatusInternalServerError, On: func(r faults.Request) bool {
					return faults.Persists(r) && r.Resource == "secrets" && r.Namespace == env.Namespace && r.Name != string(source)
				}})
				defer copying.Heal()
				env.Submit(holdtest.Orphan)
				env.Eventually("repeated attempts to save the copy", func() (bool, string) { return copying.Hits() > 1, strconv.Itoa(copying.Hits()) })
				env.WaitSyncError(env.Current())
				env.Provider.Poll()
				env.WaitDetached(secret)

				copying.Heal()
				env.Await(holdtest.Orphan)
				expectCopies(env, source, 1)
			})
		})
	}
}

func TestCopyIsNamedAfterTheUIDAndDataOfItsSource(t *testing.T) {
	label.Mark(t, label.Long)
	label.Mark(t, label.Real)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewDatabases(framework.Parallel(t), holdtest.Layout{}, holdtest.Composed)
		env.OrphanAndDelete()
		env.OrphanAndDelete()
		first := expectCopies(env, holdtest.Composed, 1)
		env.OrphanAndDelete()
		if diff := cmp.Diff(first, env.CopiesOf(string(holdtest.Composed))); diff != "" {
			t.Errorf("a repeat has changed the copies (-before +after):\n%s", diff)
		}

		t.Log("A restored Secret has the same data and another UID.")
		secret := env.Get(env.Secret(string(holdtest.Composed)))
		env.Delete(secret.DeepCopy())
		secret.SetUID("")
		secret.SetResourceVersion("")
		env.Must(env.Client.Create(t.Context(), secret))
		env.Apply(holdtest.Orphan)
		expectCopies(env, holdtest.Composed, 2)
	})
}

func TestRestoredXRCopiesNothingThatItReferences(t *testing.T) {
	label.Mark(t, label.Long)
	label.Mark(t, label.Real)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.RestorableKind)
		resources := orphaningStack(env)
		delete(resources, "unnamed")
		x := env.Start(resources, "db")
		names := []string{"connection", "master", "token"}
		backup := env.BackUpAndLose(append([]*unstructured.Unstructured{x, env.Managed("db")}, env.Secrets(names...)...)...)
		// The provider would generate another password if its resource preceded the Secrets.
		slices.Reverse(backup)
		env.Restore(backup)
		env.ApproveRestore(env.Kind)
		env.Eventually("the XR to control its Secret", func() (bool, string) {
			return metav1.IsControlledBy(env.Get(env.Secret("token")), env.Get(x)), fmt.Sprint(env.Condition(x, "Synced"))
		})
		env.WaitManaged(1)
		env.Reconcile(x)
		env.ExpectData("db")

		var secrets corev1.SecretList
		env.Must(env.Client.List(t.Context(), &secrets, client.InNamespace(env.Namespace)))
		if got := holdtest.NamesOf(secrets.Items); !slices.Equal(slices.Sorted(slices.Values(got)), names) {
			t.Errorf("got the Secrets %q, want %q", got, names)
		}
		for _, secret := range secrets.Items {
			if secret.Name != "token" && string(secret.Data["password"]) != env.Provider.Password("db") {
				t.Errorf("Secret %s has lost the password", secret.Name)
			}
		}
	})
}
