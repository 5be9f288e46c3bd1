// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// The ClusterRoles are rewritten repeatedly. The operator must never send a request before RBAC
// allows it.
func TestXRDChurnCausesNoForbiddenRequests(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	var xrds []*v1.CompositeResourceDefinition
	for i := range 4 {
		xrd := ownXRD(env, fmt.Sprintf("Churn%d", i))
		env.Create(xrd)
		xrds = append(xrds, xrd)
	}
	for _, xrd := range xrds {
		env.WaitCondition(xrd, "Established", "True", "WatchingCompositeResource")
	}
	for _, xrd := range xrds {
		env.Must(env.Client.Delete(t.Context(), xrd))
	}
	for _, xrd := range xrds {
		env.Delete(xrd)
		env.Eventually("the permissions to be revoked", func() (bool, string) {
			verbs := env.GrantedVerbs("crossplane-edit", xrd.Spec.Group, xrd.Spec.Names.Plural)
			return verbs == nil, fmt.Sprint(verbs)
		})
		requests, forbidden := env.Requests(xrd.Spec.Names.Plural)
		if len(requests) == 0 || len(forbidden) > 0 {
			t.Errorf("%s: of %d requests, these were denied: %v", xrd.Name, len(requests), forbidden)
		}
	}
}

// Argo CD deletes in the foreground, which deletes the XRD's roles before its XRs are finalized.
func TestXRDForegroundDeletionCompletes(t *testing.T) {
	env := framework.Parallel(t)
	env.ExpectForbidden("pruneds") // until the RBAC manager has recreated the role
	env.ServeFunction("reader", framework.ReaderFunction)
	xrd, kind := defineOwnXRD(env, "Pruned")
	env.CreateComposition(kind, framework.Step("reader", nil))
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	const hold = "example.org/hold"
	framework.Update(env, xr, func(xr *unstructured.Unstructured) { controllerutil.AddFinalizer(xr, hold) })

	role := framework.ClusterRole("crossplane:composite:" + xrd.Name + ":aggregate-to-crossplane")
	env.AllowCascade(xrd)
	env.Must(env.Client.Delete(t.Context(), xrd, client.PropagationPolicy(metav1.DeletePropagationForeground)))
	// Without an owner, the role would outlive an uninstall that stops the RBAC manager first.
	definitions := &extv1.CustomResourceDefinition{}
	env.Must(env.Client.Get(t.Context(), client.ObjectKey{Name: "compositeresourcedefinitions.apiextensions.crossplane.io"}, definitions))
	env.Eventually("the role to belong to the CRD of XRDs", func() (bool, string) {
		owners := env.Get(role).GetOwnerReferences()
		return len(owners) == 1 && owners[0].UID == definitions.UID, fmt.Sprint(owners)
	})
	framework.Update(env, xr, func(xr *unstructured.Unstructured) { controllerutil.RemoveFinalizer(xr, hold) })
	env.Eventually("the XRD to be deleted", env.HasField(xrd, nil, "metadata", "name"))
	env.Eventually("the role to be deleted", env.HasField(role, nil, "metadata", "name"))
}
