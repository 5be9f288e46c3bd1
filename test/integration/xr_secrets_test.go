// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// createPasswordPublisher creates an XR that publishes the observed password, or else a new one, to
// the Secret "details".
func createPasswordPublisher(env *framework.Env) *unstructured.Unstructured {
	env.T.Helper()
	env.ServeFunction("connection", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.TTL(rsp, time.Hour)
		password, ok := req.GetObserved().GetComposite().GetConnectionDetails()["password"]
		if !ok {
			password = []byte(rand.Text())
		}
		respond.Connection(rsp, "password", password)
		return rsp, nil
	})
	env.CreateComposition(framework.XTeamKind, framework.Step("connection", nil))
	xr := env.CreateXR(framework.XTeamKind, env.Namespace, env.ParseYAML("writeConnectionSecretToRef: {namespace: %s, name: details}", env.Namespace))
	env.WaitReady(xr)
	return xr
}

func TestGeneratedConnectionPasswordIsStable(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	xr := createPasswordPublisher(env)

	secret := env.Get(env.Object(corev1.SchemeGroupVersion.WithKind("Secret"), "details"))
	env.Reconcile(xr)
	if now := env.Get(secret); now.GetResourceVersion() != secret.GetResourceVersion() {
		t.Errorf("the Secret changed from %v to %v", secret.Object["data"], now.Object["data"])
	}
}

func TestConnectionSecretGetsNewPassword(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	createPasswordPublisher(env)

	secret := &corev1.Secret{Namespace: env.Namespace, Name: "details"}
	deleteSecret := func() { env.Must(env.Client.Delete(t.Context(), secret)) }
	removeKey := func() { framework.Update(env, secret, func(s *corev1.Secret) { s.Data = nil }) }
	seen := map[any]bool{env.Field(secret, "data", "password"): true}
	for i, rotate := range []func(){deleteSecret, deleteSecret, deleteSecret, deleteSecret, removeKey, removeKey} {
		env.Settle()
		rotate()
		env.Eventually("a password", func() (bool, string) { return env.Field(secret, "data", "password") != nil, "none" })
		password := env.Field(secret, "data", "password")
		if seen[password] {
			t.Fatalf("rotation %d restored an earlier password", i+1)
		}
		seen[password] = true
	}
}

func TestClusterScopedXRReceivesOnlyItsOwnSecret(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	server := env.ServeFunction("tenant", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.TTL(rsp, time.Hour)
		namespace, _, _ := unstructured.NestedString(respond.Observed(req), "spec", "tenant")
		respond.Require(rsp, "db", respond.Selector{APIVersion: "v1", Kind: "Secret", Namespace: namespace, Name: "db"})
		found, _ := respond.Required(req, "db")
		respond.Status(rsp, map[string]any{"value": framework.Value(found)})
		return rsp, nil
	})
	a, b := env.Namespace, framework.New(t).Namespace
	encoded := map[string]string{}
	for _, namespace := range []string{a, b} {
		password := []byte(rand.Text())
		encoded[namespace] = base64.StdEncoding.EncodeToString(password)
		env.Create(&corev1.Secret{Namespace: namespace, Name: "db", Data: map[string][]byte{"value": password}})
	}
	kind := framework.ClusterAppKind
	env.CreateComposition(kind, framework.Step("tenant", nil))

	var last *unstructured.Unstructured
	for i, namespace := range []string{a, a, b} {
		last = env.CreateXR(kind, fmt.Sprint(env.Namespace, "-", i), map[string]any{"tenant": namespace})
		env.Eventually("the tenant's password", env.HasField(last, encoded[namespace], "status", "value"))
	}
	requests := fmt.Sprint(server.Requests(client.ObjectKeyFromObject(last)))
	if !strings.Contains(requests, encoded[b]) || strings.Contains(requests, encoded[a]) {
		t.Errorf("the third XR's requests must contain only Secret %s/db, got %s", b, requests)
	}
}

func TestComposedSecretKeepsKeysThatLeaveStringData(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	spec := framework.ComposedBy(env.Compose(framework.AppKind, "secret", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		secret, _, _ := unstructured.NestedMap(respond.Observed(req), "spec", "secret")
		secret["apiVersion"], secret["kind"], secret["metadata"] = "v1", "Secret", map[string]any{"name": "login"}
		respond.Desire(rsp, "login", secret, fnv1.Ready_READY_TRUE)
		return rsp, nil
	}))
	spec["secret"] = map[string]any{"stringData": map[string]any{"password": "only", "user": "ann"}, "data": map[string]any{"port": "MQ=="}}
	composite := env.CreateXR(framework.AppKind, "app", spec)
	env.WaitSecretData(map[string]string{"password": "only", "port": "1", "user": "ann"}, "login")

	env.MergePatch(composite, `{"spec":{"secret":{"stringData":{"password":null,"user":"bob"}}}}`)
	env.WaitSecretData(map[string]string{"password": "only", "port": "1", "user": "bob"}, "login")

	t.Log("A key that leaves data is removed, and takes no other key with it")
	env.MergePatch(composite, `{"spec":{"secret":{"data":null}}}`)
	env.WaitSecretData(map[string]string{"password": "only", "user": "bob"}, "login")

	t.Log("Drift is corrected")
	env.MergePatch(env.PlainSecret("login", nil), `{"stringData":{"user":"eve"}}`)
	env.WaitSecretData(map[string]string{"password": "only", "user": "bob"}, "login")

	t.Log("A binary key without an owner, as after a restore, stays too")
	env.MergePatch(env.PlainSecret("login", nil), `{"data":{"key":"/w=="}}`)
	env.MergePatch(composite, `{"spec":{"secret":{"data":{"host":"MQ=="}}}}`)
	env.WaitSecretData(map[string]string{"password": "only", "user": "bob", "key": "\xff", "host": "1"}, "login")
	framework.Update(env, env.PlainSecret("login", nil), func(s *corev1.Secret) {
		s.ManagedFields = slices.DeleteFunc(s.ManagedFields, func(e metav1.ManagedFieldsEntry) bool {
			return e.Operation != metav1.ManagedFieldsOperationApply
		})
	})
	env.MergePatch(composite, `{"spec":{"secret":{"data":null}}}`)
	env.WaitSecretData(map[string]string{"password": "only", "user": "bob", "key": "\xff"}, "login")
}
