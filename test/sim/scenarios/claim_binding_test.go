// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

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
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

func TestClaimCreatesAndDeletesItsXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		claim := env.CreateClaim(strings.Repeat("a", 63), map[string]any{"size": "s", "composeIn": env.Namespace, "writeConnectionSecretToRef": claimtest.Named("login")})
		env.WaitReady(claim)
		xr := env.XROf(claim)
		if name := xr.GetName(); len(name) != 63 || !strings.HasPrefix(name, strings.Repeat("a", 58)) {
			t.Errorf("got XR name %q, want 58 characters of the claim's name and 5 more", name)
		}
		env.ExpectField(claim, []string{"finalizer.apiextensions.crossplane.io"}, "metadata", "finalizers")
		env.ExpectField(xr, nil, "metadata", "ownerReferences")
		env.ExpectField(xr, env.Namespace, "spec", "claimRef", "namespace")
		composed := env.Composed()
		if len(composed) != 1 || composed[0].GetLabels()[v1.LabelClaimName] != claim.GetName() {
			t.Fatalf("got composed resources %v, want one with both claim labels", composed)
		}
		env.WaitEvent(claim, "BindCompositeResource")

		// Background does not wait for the XR.
		framework.Update(env.Env.Env, xr, func(u *unstructured.Unstructured) { controllerutil.AddFinalizer(u, claimHoldFinalizer) })
		env.Delete(claim)
		env.WaitEvent(claim, "DeleteCompositeResource")
		env.Merge(xr, `metadata: {finalizers: null}`)
		env.WaitDeleted(xr, &composed[0], env.Secret("login"))
	})
}

func TestPropagationPolicyOfTheRequestDoesNotReachTheXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		claim := env.CreateClaim("db", map[string]any{"composeIn": env.Namespace})
		env.WaitReady(claim)
		xr, composed := env.XROf(claim), env.Composed()
		env.ConfirmDeletion(claim) // Admission denies an unconfirmed request to orphan a claim's resources.
		env.Must(env.Client.Delete(t.Context(), claim, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
		env.WaitDeleted(claim, xr, &composed[0])
	})
}

func TestForegroundDeletionWaitsForComposedResources(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		claim := env.CreateClaim("db", map[string]any{"composeIn": env.Namespace, "compositeDeletePolicy": "Foreground"})
		env.WaitReady(claim)
		xr, held := env.XROf(claim), &env.Composed()[0]
		env.Merge(held, `metadata: {finalizers: [%s]}`, claimHoldFinalizer)
		env.Must(env.Client.Delete(t.Context(), claim))
		env.WaitCondition(claim, "Ready", "False", "Deleting")
		env.WaitField(held, 0, "metadata", "deletionGracePeriodSeconds")
		env.ExpectField(claim, claim.GetUID(), "metadata", "uid")
		env.Merge(held, `metadata: {finalizers: null}`)
		env.WaitDeleted(claim)
		env.ExpectField(xr, nil, "metadata", "uid")
	})
}

func TestClaimCannotUseTheXROfAnotherNamespace(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		other := env.Neighbor()
		owner := env.CreateClaim("db", map[string]any{"size": "secret", "writeConnectionSecretToRef": claimtest.Named("login")})
		env.WaitReady(owner)
		xr := env.Get(env.XROf(owner))

		// One claim has the same name. The other has a finalizer, from an earlier binding.
		namesake := other.CreateClaim("db", map[string]any{"size": "x", "resourceRef": claimtest.RefTo(xr), "writeConnectionSecretToRef": claimtest.Named("login")})
		rebound := other.CreateClaim("rebound", map[string]any{"compositeDeletePolicy": "Foreground"})
		other.WaitReady(rebound)
		other.Merge(rebound, `spec: {resourceRef: {name: %s}, writeConnectionSecretToRef: {name: login}}`, xr.GetName())
		for _, claim := range []*unstructured.Unstructured{namesake, rebound} {
			other.WaitSyncError(claim, xr.GetName(), "belongs to another claim")
			other.WaitCondition(claim, "Ready", "False", "Waiting")
			other.ExpectField(claim, nil, "status", "value")
			other.ExpectField(other.Secret("login"), nil, "metadata")
			other.Delete(claim)
		}
		env.ExpectField(xr, xr.GetUID(), "metadata", "uid")
		env.ExpectField(xr, xr.GetGeneration(), "metadata", "generation")
		env.WaitSecret("login", "secret")
	})
}

// Meanwhile, a claim in another namespace waits to take the name.
func TestDeletedXRIsRecreatedForItsClaim(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		other := env.Neighbor()
		claim := env.CreateClaim("db", map[string]any{"size": "s", "writeConnectionSecretToRef": claimtest.Named("login")})
		env.WaitReady(claim)
		xr := env.Get(env.XROf(claim))
		other.WaitSyncError(other.CreateClaim("db", map[string]any{"resourceRef": claimtest.RefTo(xr)}), "belongs to another claim")

		framework.Update(env.Env.Env, xr, func(u *unstructured.Unstructured) { controllerutil.AddFinalizer(u, claimHoldFinalizer) })
		env.Must(env.Client.Delete(t.Context(), xr))
		env.WaitCondition(claim, "Ready", "False", "Waiting")
		env.Merge(xr, `metadata: {finalizers: null}`)
		env.WaitReady(claim)
		env.ExpectField(xr, env.Namespace, "spec", "claimRef", "namespace")
		if env.Get(xr).GetUID() == xr.GetUID() {
			t.Error("the XR was not recreated")
		}
	})
}

func TestPausedClaimReservesTheNameOfItsDeletedXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		other := env.Neighbor()
		claim := env.CreateClaim("db", map[string]any{"size": "s"})
		env.WaitReady(claim)
		xr := env.XROf(claim)
		env.Merge(claim, `metadata: {annotations: {crossplane.io/paused: "true"}}`)
		env.WaitCondition(claim, "Synced", "False", "ReconcilePaused")
		env.Delete(xr)
		thief := other.CreateClaim("db", map[string]any{"resourceRef": claimtest.RefTo(xr)})
		other.WaitSyncError(thief, "belongs to another claim")
		other.Delete(thief)
		env.Merge(claim, `metadata: {annotations: null}`)
		env.WaitField(xr, env.Namespace, "spec", "claimRef", "namespace")
	})
}

func TestClaimDoesNotBindAControlledXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		owner := &rbacv1.ClusterRole{Name: env.Namespace}
		env.Create(owner)
		xr := env.NewXR(map[string]any{"size": "secret"})
		xr.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(owner, rbacv1.SchemeGroupVersion.WithKind("ClusterRole"))})
		env.Create(xr)
		env.WaitReady(xr)
		generation := env.Get(xr).GetGeneration()
		claim := env.CreateClaim("db", map[string]any{"resourceRef": claimtest.RefTo(xr)})
		env.WaitSyncError(claim, "another object controls it")
		env.ExpectField(claim, nil, "status", "value")
		env.Merge(claim, `metadata: {finalizers: [%s]}`, v1.FinalizerClaim)
		env.Delete(claim)
		env.ExpectField(xr, generation, "metadata", "generation")
	})
}

func TestClaimBindsAnOfferedXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		xr := env.NewXR(map[string]any{"size": "s", "region": "north"})
		xr.SetAnnotations(map[string]string{"crossplane.io/external-name": "imported"})
		env.Create(xr)
		env.WaitReady(xr)
		claim := env.CreateClaim("db", map[string]any{"size": "m", "resourceRef": claimtest.RefTo(xr)})
		claimtest.Offer(env.Env.Env, xr, claim)
		env.WaitField(claim, "m", "status", "value")
		env.ExpectField(xr, xr.GetUID(), "metadata", "uid")
		env.ExpectField(xr, "north", "spec", "region")
		env.ExpectField(claim, nil, "spec", "region")
		env.ExpectField(claim, "imported", "metadata", "annotations", "crossplane.io/external-name")
	})
}

func TestReplacedClaimKeepsItsXR(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		claim := env.CreateClaim("db", map[string]any{"size": "s"})
		env.WaitReady(claim)
		xr := env.XROf(claim)
		framework.Update(env.Env.Env, claim, func(u *unstructured.Unstructured) {
			u.SetFinalizers(nil)
			u.Object["spec"] = env.Spec(map[string]any{"size": "m"})
		})
		env.WaitField(claim, "m", "status", "value")
		env.ExpectField(claim, claimtest.RefTo(xr), "spec", "resourceRef")
	})
}

func TestPauseStopsPropagationAndDeletion(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		claim := env.CreateClaim("db", map[string]any{"size": "s"})
		env.WaitReady(claim)
		xr := env.XROf(claim)
		env.Merge(claim, `{metadata: {annotations: {crossplane.io/paused: "true"}}, spec: {size: m}}`)
		env.WaitCondition(claim, "Synced", "False", "ReconcilePaused")
		env.WaitEvent(claim, "ReconciliationPaused")
		env.ExpectField(xr, "s", "spec", "size")
		env.Merge(xr, `spec: {size: l}`)
		env.WaitField(xr, "l", "status", "value")

		env.Must(env.Client.Delete(t.Context(), claim))
		env.Eventually("the deletion to be observed", func() (bool, string) {
			synced := env.Condition(claim, "Synced")
			return synced["observedGeneration"] == env.Get(claim).GetGeneration(), fmt.Sprint(synced)
		})
		env.ExpectField(claim, "s", "status", "value")
		env.ExpectField(xr, "l", "spec", "size")
		env.ExpectField(xr, nil, "metadata", "deletionTimestamp")
		env.Merge(claim, `metadata: {annotations: null}`)
		env.WaitDeleted(claim, xr)
	})
}

// raceForXR delays the operator's writes to the XR that NewXR names. createFirst waits for such a
// write, creates the XR for another tenant's claim, and lets the write proceed.
func raceForXR(env claimtest.Teams) (xr *unstructured.Unstructured, createFirst func()) {
	xr = env.NewXR(map[string]any{"size": "theirs", "claimRef": map[string]any{
		"apiVersion": env.Kind.GroupVersion().String(), "kind": env.Kind.Kind, "namespace": env.Namespace + "-other", "name": "db",
	}})
	delayed := env.Cluster.Operator.Proxy.Inject(faults.Fault{Delay: framework.Timeout, On: faults.All(
		faults.Writes, faults.Resource(framework.Group, "xteams"), func(r faults.Request) bool { return r.Name == env.Namespace })})
	env.T.Cleanup(delayed.Heal)
	return xr, func() {
		env.T.Helper()
		env.Eventually("a write to the XR", func() (bool, string) { return delayed.Hits() > 0, "none" })
		env.Must(env.Client.Create(env.T.Context(), xr.DeepCopy()))
		delayed.Heal()
	}
}

// Another tenant's XR appears between the check that the name is free and the write.
func TestCreatingAnXRNeverOverwritesOne(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		xr, createFirst := raceForXR(env)
		claim := env.CreateClaim("db", map[string]any{"size": "mine", "resourceRef": claimtest.RefTo(xr)})
		createFirst()
		env.WaitSyncError(claim, "belongs to another claim")
		env.Delete(claim)
		env.ExpectField(xr, "theirs", "spec", "size")
		env.Delete(xr.DeepCopy())
	})
}

// A claim's XR appears between the check that the name of a nested XR is free and the write.
func TestCreatingANestedXRNeverAdoptsThatOfAClaim(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		xr, createFirst := raceForXR(env)
		env.ServeFunction("nest", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp := respond.To(req)
			respond.Desire(rsp, "nested", env.NewXR(map[string]any{"size": "mine"}).Object, fnv1.Ready_READY_TRUE)
			return rsp, nil
		})
		parent := env.NewXR(map[string]any{"compositionRef": claimtest.Named(env.AddComposition(env.XRKind, "nest", framework.Step("nest", nil)))})
		parent.SetName(env.Namespace + "-parent")
		env.Create(parent)
		createFirst()
		env.WaitSyncError(parent, "belongs to a claim")
		env.ExpectField(xr, nil, "metadata", "ownerReferences")
		env.ExpectField(xr, "theirs", "spec", "size")
		env.Delete(parent)
		env.Delete(xr.DeepCopy())
	})
}

const claimHoldFinalizer = "example.org/hold"
