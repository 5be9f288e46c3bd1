// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// passOnDetails publishes the connection details of a composed resource, which are in Secret "source".
func passOnDetails(env *framework.Env) functions.Handler {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		database := framework.Gadget("database", map[string]any{"writeConnectionSecretToRef": map[string]any{"name": "source"}})
		database["metadata"].(map[string]any)["namespace"] = env.Namespace
		respond.Desire(rsp, "database", database, fnv1.Ready_READY_TRUE)
		for key, value := range req.GetObserved().GetResources()["database"].GetConnectionDetails() {
			respond.Connection(rsp, key, value)
		}
		return rsp, nil
	}
}

// createPublisher creates a paused XR that publishes Secret "source" as Secret "published".
func createPublisher(env *framework.Env) *unstructured.Unstructured {
	env.T.Helper()
	composite := env.Object(framework.XTeamKind, env.Namespace)
	composite.SetNamespace("")
	composite.SetAnnotations(map[string]string{v1.AnnotationPaused: "true"})
	composite.Object["spec"] = map[string]any{
		"compositionRef":             map[string]any{"name": env.Compose(framework.XTeamKind, "pass-on", passOnDetails(env))},
		"writeConnectionSecretToRef": map[string]any{"namespace": env.Namespace, "name": "published"},
	}
	env.Create(composite)
	return composite
}

func TestPublishedKeysOutliveTheirSource(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := framework.Parallel(t)
		source := connectionSecret(env, "source", map[string]string{"password": "only", "port": "1", "user": "ann"})
		env.Create(source)
		composite := createPublisher(env)
		env.MergePatch(composite, `{"metadata":{"annotations":null}}`)
		env.WaitReady(composite)
		claimtest.Offer(env, composite, env.Object(framework.TeamKind, "claim"))
		env.CreateXR(framework.TeamKind, "claim", map[string]any{
			"resourceRef":                map[string]any{"apiVersion": composite.GetAPIVersion(), "kind": composite.GetKind(), "name": composite.GetName()},
			"writeConnectionSecretToRef": map[string]any{"name": "copy"},
		})
		env.WaitSecretData(map[string]string{"password": "only", "port": "1", "user": "ann"}, "published", "copy")

		t.Log("The source is deleted, and rewritten without two keys")
		env.Delete(source)
		env.Reconcile(composite)
		source = connectionSecret(env, "source", map[string]string{"user": "bob"})
		env.Create(source)
		env.WaitSecretData(map[string]string{"password": "only", "port": "1", "user": "bob"}, "published", "copy")

		t.Log("A user removes a key from the XR's Secret")
		env.MergePatch(env.PlainSecret("published", nil), `{"data":{"port":null}}`)
		env.Reconcile(composite)
		env.WaitSecretData(map[string]string{"password": "only", "user": "bob"}, "published", "copy")

		t.Log("The XR's Secret is deleted, so the claim's has the last copy")
		env.DeleteInstance(env.PlainSecret("published", nil))
		for _, user := range []string{"cat", "dan"} {
			env.MergePatch(source, `{"stringData":{"user":%q}}`, user)
			env.WaitSecretData(map[string]string{"user": user}, "published")
			env.WaitSecretData(map[string]string{"password": "only", "user": user}, "copy")
		}

		t.Log("A user removes the last copy")
		env.MergePatch(env.PlainSecret("copy", nil), `{"data":{"password":null}}`)
		env.MergePatch(source, `{"stringData":{"user":"eve"}}`)
		env.WaitSecretData(map[string]string{"user": "eve"}, "copy")
	})
}

func TestTakeoverRemovesNoPublishedKey(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := framework.Parallel(t)
		source := connectionSecret(env, "source", map[string]string{"user": "bob"})
		env.Create(source)
		composite := createPublisher(env)
		published := env.PlainSecret("published", map[string]string{"password": "only", "user": "ann"})
		published.Type = xr.SecretTypeConnection
		published.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(composite, framework.XTeamKind)}
		env.Must(env.Client.Create(t.Context(), published, client.FieldOwner(v1.ClientSideManager)))

		env.MergePatch(composite, `{"metadata":{"annotations":null}}`)
		env.WaitSecretData(map[string]string{"password": "only", "user": "bob"}, "published")
		env.MergePatch(source, `{"stringData":{"user":"cat"}}`)
		env.WaitSecretData(map[string]string{"password": "only", "user": "cat"}, "published")
	})
}
