// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration || sim

package integration

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// safetyEnv has the fixtures of the tests that check that the operator destroys nothing.
type safetyEnv struct{ *framework.Env }

type declaredEnv struct{ scenario.Declared }

// serve runs a function until the test ends, and returns the name of its Function.
func (env safetyEnv) serve(name string, handler functions.Handler) string {
	env.T.Helper()
	env.ServeFunction(name, handler)
	return env.FunctionName(name)
}

var coreConfigMap = corev1.SchemeGroupVersion.WithKind("ConfigMap")

// deleting is a check that the object is being deleted or is gone. Unlike gone, it does not wait for
// the garbage collector to discover a new kind.
func (env safetyEnv) deleting(obj client.Object) framework.Check {
	return func() (bool, string) {
		got := env.Get(obj)
		return got.GetUID() == "" || got.GetDeletionTimestamp() != nil, obj.GetName() + " is not being deleted"
	}
}

// composeVault composes the Gadget "vault" with a generated password in spec.color. It has the XR's
// spec.vault as metadata or, with spec.echo, the observed name, as many functions return it.
func composeVault(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	observed, _ := respond.ObservedComposed(req, "vault")
	password, found, _ := unstructured.NestedString(observed, "spec", "color")
	if !found {
		password = rand.Text()
	}
	vault := framework.Gadget("", map[string]any{"color": password})
	if metadata, ok, _ := unstructured.NestedMap(respond.Observed(req), "spec", "vault"); ok {
		vault["metadata"] = metadata
	}
	if echo, _, _ := unstructured.NestedBool(respond.Observed(req), "spec", "echo"); echo {
		name, _, _ := unstructured.NestedString(observed, "metadata", "name")
		vault["metadata"] = map[string]any{"name": name}
	}
	respond.Desire(rsp, "vault", vault, fnv1.Ready_READY_TRUE)
	return rsp, nil
}

func (env safetyEnv) vaults() []unstructured.Unstructured {
	env.T.Helper()
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(framework.GadgetKind)
	env.Must(env.Client.List(env.T.Context(), list, client.InNamespace(env.Namespace)))
	return list.Items
}

// orphanedVault creates a composed resource as a backup tool restores it.
func (env safetyEnv) orphanedVault(name, composite string) *unstructured.Unstructured {
	env.T.Helper()
	vault := env.Object(framework.GadgetKind, name)
	vault.SetLabels(map[string]string{v1.LabelComposite: composite})
	vault.SetAnnotations(map[string]string{v1.AnnotationCompositionResourceName: "vault"})
	vault.Object["spec"] = map[string]any{"color": "original"}
	env.Create(vault)
	return vault
}

func (env safetyEnv) expectAdoptedVault(vault, composite client.Object) {
	env.T.Helper()
	vaults := env.vaults()
	if len(vaults) != 1 || vaults[0].GetUID() != vault.GetUID() || !metav1.IsControlledBy(&vaults[0], env.Get(composite)) ||
		env.Field(vault, "spec", "color") != "original" {
		env.T.Errorf("got %v, want only the original resource with its password, controlled by the XR", vaults)
	}
}

func composeNothing(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	return respond.To(req), nil
}

// settledRevision returns the XR's revision after a reconcile that must succeed.
func (env safetyEnv) settledRevision(xr *unstructured.Unstructured) string {
	env.T.Helper()
	env.Reconcile(xr)
	env.WaitCondition(xr, "Synced", "True", "ReconcileSuccess")
	return fmt.Sprint(env.Field(xr, "spec", "crossplane", "compositionRevisionRef", "name"))
}

// waitSecretData waits until each of the Secrets has exactly the data.
func (env safetyEnv) waitSecretData(data map[string]string, names ...string) {
	env.T.Helper()
	encoded := map[string]string{}
	for key, value := range data {
		encoded[key] = base64.StdEncoding.EncodeToString([]byte(value))
	}
	for _, name := range names {
		env.Eventually("the data of Secret "+name, env.HasField(env.plainSecret(name, nil), encoded, "data"))
	}
}

func (env safetyEnv) plainSecret(name string, data map[string]string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: env.Namespace, Name: name}, StringData: data}
}
