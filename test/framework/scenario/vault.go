// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"crypto/rand"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// ComposeVault composes the Gadget "vault" with a generated password in spec.color. It has the XR's
// spec.vault as metadata or, with spec.echo, the observed name, as many functions return it.
func ComposeVault(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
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

// Vaults lists the Gadgets in the test's namespace.
func Vaults(env *framework.Env) []unstructured.Unstructured {
	env.T.Helper()
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(framework.GadgetKind)
	env.Must(env.Client.List(env.T.Context(), list, client.InNamespace(env.Namespace)))
	return list.Items
}

// OrphanedVault creates a composed resource as a backup tool restores it.
func OrphanedVault(env *framework.Env, name, composite string) *unstructured.Unstructured {
	env.T.Helper()
	vault := env.Object(framework.GadgetKind, name)
	vault.SetLabels(map[string]string{v1.LabelComposite: composite})
	vault.SetAnnotations(map[string]string{v1.AnnotationCompositionResourceName: "vault"})
	vault.Object["spec"] = map[string]any{"color": "original"}
	env.Create(vault)
	return vault
}

// ExpectAdoptedVault checks that the XR controls the restored vault, and has composed no other.
func ExpectAdoptedVault(env *framework.Env, vault, composite client.Object) {
	env.T.Helper()
	vaults := Vaults(env)
	if len(vaults) != 1 || vaults[0].GetUID() != vault.GetUID() || !metav1.IsControlledBy(&vaults[0], env.Get(composite)) ||
		env.Field(vault, "spec", "color") != "original" {
		env.T.Errorf("got %v, want only the original resource with its password, controlled by the XR", vaults)
	}
}
