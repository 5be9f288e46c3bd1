// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestNamespaceWithAKeptSecretIsDeletedOnlyWithConsent(t *testing.T) {
	label.Mark(t, label.Real)
	t.Parallel()
	for name, consent := range map[string]func(holdtest.Access, []*unstructured.Unstructured){
		"ConfirmedNamespace": func(env holdtest.Access, _ []*unstructured.Unstructured) { env.ConfirmDeletion(env.NamespaceObject()) },
		"ExemptNamespace":    func(env holdtest.Access, _ []*unstructured.Unstructured) { env.Exempt() },
		"DeletedOrConfirmedSecrets": func(env holdtest.Access, secrets []*unstructured.Unstructured) {
			env.Delete(secrets[0])
			env.Delete(secrets[1])
			env.ExpectDeletionDenied(env.NamespaceObject())
			env.ConfirmDeletion(secrets[2])
		},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.AppKind)
				env.Create(env.PlainSecret("unrelated", nil))
				x := env.Start(orphaningStack(env), "db")
				db, secrets := env.Managed("db"), env.Secrets("connection", "master", "token")

				t.Log("The XR's confirmation does not cover the Secrets, which outlast the XR.")
				env.ConfirmDeletion(x)
				env.ExpectDeletionDenied(env.NamespaceObject())

				env.Delete(x)
				env.Eventually("the Bucket's deletion", env.Gone(db))
				env.WaitDetached(secrets...)
				message := env.ExpectDeletionDenied(env.NamespaceObject())
				if !strings.Contains(message, "copy the Secrets") || strings.Contains(message, "master") {
					t.Errorf("got the denial %q, want one that gives the remedy and names no Secret", message)
				}
				env.ExpectPasswords(secrets...)

				consent(env, secrets)
				env.WaitDeletionAllowed(env.NamespaceObject())
				env.DeleteNamespace(env.Namespace)
				env.WaitNoSecrets()
				env.ExpectData("db")
			})
		})
	}
}

// addNamespaceOwner makes a new namespace the controller of the others, in place of a tenancy operator's object.
func addNamespaceOwner(env *framework.Env, owned ...*corev1.Namespace) *corev1.Namespace {
	env.T.Helper()
	owner := &corev1.Namespace{Name: env.Namespace + "-owner"}
	env.Must(env.Client.Create(env.T.Context(), owner))
	for _, namespace := range owned {
		framework.Update(env, namespace, func(n *corev1.Namespace) {
			n.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(owner, corev1.SchemeGroupVersion.WithKind("Namespace"))}
			// A controller can copy this annotation from an owner that an XR has composed.
			n.Annotations = map[string]string{v1.AnnotationCompositionResourceName: "tenant"}
		})
	}
	return owner
}

func TestGarbageCollectorDeletesANamespaceWithDataOnlyWithConsent(t *testing.T) {
	label.Mark(t, label.Real)
	t.Parallel()
	for name, consent := range map[string]func(holdtest.Access){
		"Confirmed": func(env holdtest.Access) { env.ConfirmDeletion(env.NamespaceObject()) },
		"Exempt":    holdtest.Access.Exempt,
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.AppKind)
				env.Start(env.Resources("db"), "db")
				namespace, empty := env.NamespaceObject(), &corev1.Namespace{Name: env.Namespace + "-empty"}
				env.Must(env.Client.Create(t.Context(), empty))
				owner := addNamespaceOwner(env.Env, namespace, empty)
				env.WaitDeletionDenied(namespace)

				env.Must(env.DeleteChecked(owner, client.PropagationPolicy(metav1.DeletePropagationForeground)))
				env.Eventually("the collector to delete the namespace without data", env.Gone(empty))
				env.Consistently("the namespace stays", time.Second, env.Intact(namespace, env.Get(namespace).GetUID()))
				env.ExpectData("db")

				consent(env)
				env.WaitDestroyed("db")
				env.Eventually("the namespace's deletion", env.Gone(namespace))
			})
		})
	}
}

func TestGarbageCollectorDeletesAComposedNamespaceWithItsXR(t *testing.T) {
	label.Mark(t, label.Real)
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.XTeamKind)
		env.Grant(rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"namespaces"}, Verbs: []string{"get", "list", "watch", "create", "patch", "delete"}})
		namespace := env.Object(corev1.SchemeGroupVersion.WithKind("Namespace"), env.Namespace+"-own")
		namespace.SetNamespace("")
		claim := env.Start(map[string]any{"namespace": namespace.DeepCopy().Object})
		env.ExpectDeletionDenied(namespace)

		t.Log("The collector is not checked, so it needs no operator.")
		env.Must(env.AsGarbageCollector().Delete(t.Context(), namespace, client.DryRunAll, client.Preconditions{UID: new(env.Get(namespace).GetUID())}))
		env.Must(env.DeleteConfirmed(claim))
		env.Eventually("the namespace's deletion", env.Gone(namespace))
	})
}
