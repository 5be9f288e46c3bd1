// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package composite

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

func TestW4ConnectionSecretGetsNewPassword(t *testing.T) {
	env := newEnv(t)
	env.allowComposingSecrets()
	env.StartOperator()
	server := env.ServeFunction("connection", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.TTL(rsp, time.Hour)
		password, ok := req.GetObserved().GetComposite().GetConnectionDetails()["password"]
		if !ok {
			password = []byte(rand.Text())
		}
		respond.Connection(rsp, "password", password)
		return rsp, nil
	})
	env.Create(framework.XRD("Rotated", v1.ScopeLegacyCluster, framework.OpenSchema))
	kind := env.WaitEstablished("Rotated")
	env.CreateComposition(kind, framework.Step("connection", nil))
	env.WaitReady(env.CreateXR(kind, "xr", env.parseYAML("writeConnectionSecretToRef: {namespace: %s, name: details}", env.Namespace)))

	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: env.Namespace, Name: "details"}}
	deleteSecret := func() { env.Must(env.Client.Delete(t.Context(), secret)) }
	removeKey := func() { framework.Update(env.Env, secret, func(s *corev1.Secret) { s.Data = nil }) }
	seen := map[any]bool{env.Field(secret, "data", "password"): true}
	for i, rotate := range []func(){deleteSecret, deleteSecret, deleteSecret, deleteSecret, removeKey, removeKey} {
		env.WaitStable(server.TotalCalls)
		rotate()
		env.Eventually("a password", func() (bool, string) { return env.Field(secret, "data", "password") != nil, "none" })
		password := env.Field(secret, "data", "password")
		if seen[password] {
			t.Fatalf("rotation %d restored an earlier password", i+1)
		}
		seen[password] = true
	}
}

func TestW7ClusterScopedXRReceivesOnlyItsOwnSecret(t *testing.T) {
	env := newEnv(t)
	env.GrantSecretRead()
	env.StartOperator()
	server := env.ServeFunction("tenant", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		namespace, _, _ := unstructured.NestedString(respond.Observed(req), "spec", "tenant")
		respond.Require(rsp, "db", respond.Selector{APIVersion: "v1", Kind: "Secret", Namespace: namespace, Name: "db"})
		found, _ := respond.Required(req, "db")
		respond.Status(rsp, map[string]any{"value": framework.Value(found)})
		return rsp, nil
	})
	a, b := env.Namespace, metav1.NamespaceDefault
	encoded := map[string]string{}
	for _, namespace := range []string{a, b} {
		password := []byte(rand.Text())
		encoded[namespace] = base64.StdEncoding.EncodeToString(password)
		env.Create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "db"}, Data: map[string][]byte{"value": password}})
	}
	env.Create(framework.XRD("Tenanted", v1.ScopeCluster, framework.OpenSchema))
	kind := env.WaitEstablished("Tenanted")
	env.CreateComposition(kind, framework.Step("tenant", nil))

	var last *unstructured.Unstructured
	for i, namespace := range []string{a, a, b} {
		last = env.CreateXR(kind, fmt.Sprint("xr", i), map[string]any{"tenant": namespace})
		env.Eventually("the tenant's password", env.HasField(last, encoded[namespace], "status", "value"))
	}
	requests := fmt.Sprint(server.Requests(client.ObjectKeyFromObject(last)))
	if !strings.Contains(requests, encoded[b]) || strings.Contains(requests, encoded[a]) {
		t.Errorf("the third XR's requests must contain only Secret %s/db, got %s", b, requests)
	}
}
