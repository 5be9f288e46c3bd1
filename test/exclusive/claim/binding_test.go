// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package claim

import (
	"fmt"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestClaimCreatesAndDeletesItsXR(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	claim := env.createClaim(strings.Repeat("a", 63), object{"size": "s", "composeIn": env.Namespace, "writeConnectionSecretToRef": named("login")})
	env.WaitReady(claim)
	xr := env.xrOf(claim)
	if name := xr.GetName(); len(name) != 63 || !strings.HasPrefix(name, strings.Repeat("a", 58)) {
		t.Errorf("got XR name %q, want 58 characters of the claim's name and 5 more", name)
	}
	env.expectField(claim, []string{"finalizer.apiextensions.crossplane.io"}, "metadata", "finalizers")
	env.expectField(xr, nil, "metadata", "ownerReferences")
	env.expectField(xr, env.Namespace, "spec", "claimRef", "namespace")
	composed := env.composed()
	if len(composed) != 1 || composed[0].GetLabels()[v1.LabelClaimName] != claim.GetName() {
		t.Fatalf("got composed resources %v, want one with both claim labels", composed)
	}
	env.waitEvent(claim, "BindCompositeResource")

	// Background does not wait for the XR.
	framework.Update(env.Env, xr, func(u *unstructured.Unstructured) { controllerutil.AddFinalizer(u, holdFinalizer) })
	env.Delete(claim)
	env.waitEvent(claim, "DeleteCompositeResource")
	env.merge(xr, `metadata: {finalizers: null}`)
	env.waitDeleted(xr, &composed[0], env.secret("login"))
}

func TestPropagationPolicyOfTheRequestDoesNotReachTheXR(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	claim := env.createClaim("db", object{"composeIn": env.Namespace})
	env.WaitReady(claim)
	xr, composed := env.xrOf(claim), env.composed()
	env.Must(env.Client.Delete(t.Context(), claim, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	env.waitDeleted(claim, xr, &composed[0])
}

// CL7.
func TestForegroundDeletionWaitsForComposedResources(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	claim := env.createClaim("db", object{"composeIn": env.Namespace, "compositeDeletePolicy": "Foreground"})
	env.WaitReady(claim)
	xr, held := env.xrOf(claim), &env.composed()[0]
	env.merge(held, `metadata: {finalizers: [%s]}`, holdFinalizer)
	env.Must(env.Client.Delete(t.Context(), claim))
	env.WaitCondition(claim, "Ready", "False", "Deleting")
	env.waitField(held, 0, "metadata", "deletionGracePeriodSeconds")
	env.expectField(claim, claim.GetUID(), "metadata", "uid")
	env.merge(held, `metadata: {finalizers: null}`)
	env.waitDeleted(claim)
	env.expectField(xr, nil, "metadata", "uid")
}

// CL3.
func TestClaimCannotUseTheXROfAnotherNamespace(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	other := newEnv(t)
	owner := env.createClaim("db", object{"size": "secret", "writeConnectionSecretToRef": named("login")})
	env.WaitReady(owner)
	xr := env.Get(env.xrOf(owner))

	// One claim has the same name. The other has a finalizer, from an earlier binding.
	namesake := other.createClaim("db", object{"size": "x", "resourceRef": refTo(xr), "writeConnectionSecretToRef": named("login")})
	rebound := other.createClaim("rebound", object{"compositeDeletePolicy": "Foreground"})
	other.WaitReady(rebound)
	other.merge(rebound, `spec: {resourceRef: {name: %s}, writeConnectionSecretToRef: {name: login}}`, xr.GetName())
	for _, claim := range []*unstructured.Unstructured{namesake, rebound} {
		other.WaitSyncError(claim, xr.GetName(), "belongs to another claim")
		other.WaitCondition(claim, "Ready", "False", "Waiting")
		other.expectField(claim, nil, "status", "value")
		other.expectField(other.secret("login"), nil, "metadata")
		other.Delete(claim)
	}
	env.expectField(xr, xr.GetUID(), "metadata", "uid")
	env.expectField(xr, xr.GetGeneration(), "metadata", "generation")
	env.waitSecret("login", "secret")
}

// CL4, while a claim in another namespace waits to take the name.
func TestDeletedXRIsRecreatedForItsClaim(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	other := newEnv(t)
	claim := env.createClaim("db", object{"size": "s", "writeConnectionSecretToRef": named("login")})
	env.WaitReady(claim)
	xr := env.Get(env.xrOf(claim))
	other.WaitSyncError(other.createClaim("db", object{"resourceRef": refTo(xr)}), "belongs to another claim")

	framework.Update(env.Env, xr, func(u *unstructured.Unstructured) { controllerutil.AddFinalizer(u, holdFinalizer) })
	env.Must(env.Client.Delete(t.Context(), xr))
	env.WaitCondition(claim, "Ready", "False", "Waiting")
	env.merge(xr, `metadata: {finalizers: null}`)
	env.WaitReady(claim)
	env.expectField(xr, env.Namespace, "spec", "claimRef", "namespace")
	if env.Get(xr).GetUID() == xr.GetUID() {
		t.Error("the XR was not recreated")
	}
}

func TestPausedClaimReservesTheNameOfItsDeletedXR(t *testing.T) {
	t.Parallel()
	env, other := newEnv(t), newEnv(t)
	claim := env.createClaim("db", object{"size": "s"})
	env.WaitReady(claim)
	xr := env.xrOf(claim)
	env.merge(claim, `metadata: {annotations: {crossplane.io/paused: "true"}}`)
	env.WaitCondition(claim, "Synced", "False", "ReconcilePaused")
	env.Delete(xr)
	thief := other.createClaim("db", object{"resourceRef": refTo(xr)})
	other.WaitSyncError(thief, "belongs to another claim")
	other.Delete(thief)
	env.merge(claim, `metadata: {annotations: null}`)
	env.waitField(xr, env.Namespace, "spec", "claimRef", "namespace")
}

func TestClaimDoesNotBindAControlledXR(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	owner := &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: env.Namespace}}
	env.Create(owner)
	xr := env.newXR(object{"size": "secret"})
	xr.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(owner, rbacv1.SchemeGroupVersion.WithKind("ClusterRole"))})
	env.Create(xr)
	env.WaitReady(xr)
	generation := env.Get(xr).GetGeneration()
	claim := env.createClaim("db", object{"resourceRef": refTo(xr)})
	env.WaitSyncError(claim, "another object controls it")
	env.expectField(claim, nil, "status", "value")
	env.merge(claim, `metadata: {finalizers: [%s]}`, v1.FinalizerClaim)
	env.Delete(claim)
	env.expectField(xr, generation, "metadata", "generation")
}

func TestClaimBindsAnUnboundXR(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	xr := env.newXR(object{"size": "s", "region": "north"})
	xr.SetAnnotations(map[string]string{"crossplane.io/external-name": "imported"})
	env.Create(xr)
	env.WaitReady(xr)
	claim := env.createClaim("db", object{"size": "m", "resourceRef": refTo(xr)})
	env.waitField(claim, "m", "status", "value")
	env.expectField(xr, xr.GetUID(), "metadata", "uid")
	env.expectField(xr, "north", "spec", "region")
	env.expectField(claim, nil, "spec", "region")
	env.expectField(claim, "imported", "metadata", "annotations", "crossplane.io/external-name")
}

func TestReplacedClaimKeepsItsXR(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	claim := env.createClaim("db", object{"size": "s"})
	env.WaitReady(claim)
	xr := env.xrOf(claim)
	framework.Update(env.Env, claim, func(u *unstructured.Unstructured) {
		u.SetFinalizers(nil)
		u.Object["spec"] = object{"size": "m"}
	})
	env.waitField(claim, "m", "status", "value")
	env.expectField(claim, refTo(xr), "spec", "resourceRef")
}

func TestPauseStopsPropagationAndDeletion(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	claim := env.createClaim("db", object{"size": "s"})
	env.WaitReady(claim)
	xr := env.xrOf(claim)
	env.merge(claim, `{metadata: {annotations: {crossplane.io/paused: "true"}}, spec: {size: m}}`)
	env.WaitCondition(claim, "Synced", "False", "ReconcilePaused")
	env.waitEvent(claim, "ReconciliationPaused")
	env.expectField(xr, "s", "spec", "size")
	env.merge(xr, `spec: {size: l}`)
	env.waitField(xr, "l", "status", "value")

	env.Must(env.Client.Delete(t.Context(), claim))
	env.Eventually("the deletion to be observed", func() (bool, string) {
		synced := env.Condition(claim, "Synced")
		return synced["observedGeneration"] == env.Get(claim).GetGeneration(), fmt.Sprint(synced)
	})
	env.expectField(claim, "s", "status", "value")
	env.expectField(xr, "l", "spec", "size")
	env.expectField(xr, nil, "metadata", "deletionTimestamp")
	env.merge(claim, `metadata: {annotations: null}`)
	env.waitDeleted(claim, xr)
}
