// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package claim

import (
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

func crdOf(plural string) *extv1.CustomResourceDefinition {
	return &extv1.CustomResourceDefinition{ObjectMeta: metav1.ObjectMeta{Name: plural + "." + framework.Group}}
}

// offer creates the XRD, its Composition and a claim, and waits until the claim is ready.
func (env *testEnv) offer(xrd *v1.CompositeResourceDefinition) *unstructured.Unstructured {
	env.T.Helper()
	env.Create(newComposition(xrd.Spec.ClaimNames.Kind))
	env.Create(xrd)
	env.waitOffered(xrd)
	claim := env.CreateXR(claimKind.GroupVersion().WithKind(xrd.Spec.ClaimNames.Kind), "db", object{"size": "s"})
	env.WaitReady(claim)
	return claim
}

func TestDeletingAnXRDDeletesClaimsFirst(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	xrd := newXRD("Queue")
	claim := env.offer(xrd)
	xr := env.xrOf(claim)
	env.waitEvent(xrd, "OfferClaim")
	env.merge(claim, `metadata: {annotations: {crossplane.io/paused: "true"}}`)
	env.WaitCondition(claim, "Synced", "False", "ReconcilePaused")
	env.AllowCascade(xrd)
	env.Must(env.Client.Delete(t.Context(), xrd))
	env.WaitCondition(xrd, "Offered", "False", "TerminatingCompositeResourceClaim")
	env.waitEvent(xrd, "RedactClaim")
	env.waitField(claim, 0, "metadata", "deletionGracePeriodSeconds")
	env.merge(xr, `spec: {size: marker}`)
	env.waitField(xr, "marker", "status", "value")
	env.expectField(xrd, []string{"defined.apiextensions.crossplane.io", "offered.apiextensions.crossplane.io"}, "metadata", "finalizers")
	env.merge(claim, `metadata: {annotations: null}`)
	env.waitDeleted(xrd, crdOf("queues"), crdOf("xqueues"))
}

func TestClaimsAreFinalizedAfterTheXRKindIsGone(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	xrd := newXRD("Topic")
	env.expectAccessGap(xrd)
	claim := env.offer(xrd)
	env.merge(claim, `metadata: {annotations: {crossplane.io/paused: "true"}}`)
	env.AllowCascade(xrd)
	env.Must(env.Client.Delete(t.Context(), xrd))
	env.WaitCondition(xrd, "Offered", "False", "TerminatingCompositeResourceClaim")
	env.Delete(crdOf("xtopics"))
	env.merge(claim, `metadata: {annotations: null}`)
	env.waitDeleted(xrd, crdOf("topics"))
}

func TestCollidingClaimNamesDeleteNothing(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	claim := env.createClaim("db", nil)
	gadget := env.CreateXR(framework.GadgetKind, "gadget", nil)
	for _, tc := range []struct{ kind, claimKind, plural, want string }{
		{"Plain", "Gadget", "gadgets", "choose another group or name for the claim kind"},
		{"Taken", "Database", "databases", "choose another group or name for the claim kind"},
		{"Alias", "Database", "aliases", "rejected the names"},
		{"Self", "Self", "xselfs", "must differ from spec.names.plural"},
	} {
		xrd := newXRD(tc.kind)
		xrd.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: tc.claimKind, Plural: tc.plural}
		env.Create(xrd)
		env.WaitConditionMessage(xrd, "Offered", tc.want)
		env.WaitEstablished("X" + tc.kind)
		env.Delete(xrd)
	}
	env.merge(claim, `spec: {size: marker}`)
	env.waitField(claim, "marker", "status", "value")
	env.expectField(gadget, gadget.GetResourceVersion(), "metadata", "resourceVersion")
}

func TestClaimsFollowTheReferenceableVersion(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	xrd := newXRD("Cache")
	claim := env.offer(xrd)
	xr := env.Get(env.xrOf(claim))
	framework.Update(env.Env, xrd, func(xrd *v1.CompositeResourceDefinition) {
		xrd.Spec.Versions = append(xrd.Spec.Versions, *xrd.Spec.Versions[0].DeepCopy())
		xrd.Spec.Versions[0].Referenceable, xrd.Spec.Versions[1].Name = false, "v2"
	})
	const v2 = framework.Group + "/v2"
	env.waitField(xrd, object{"apiVersion": v2, "kind": "Cache"}, "status", "controllers", "compositeResourceClaimType")
	env.waitField(xr, v2, "spec", "claimRef", "apiVersion")
	env.expectField(claim, v2, "spec", "resourceRef", "apiVersion")
	env.expectField(xr, xr.GetUID(), "metadata", "uid")
}

func TestClaimsSurviveARemovedOfferAndAnOrphanedCRD(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	xrd := newXRD("Bucket")
	env.expectAccessGap(xrd)
	claim := env.offer(xrd)
	env.merge(xrd, `spec: {claimNames: null}`)
	env.WaitCondition(xrd, "Offered", "False", "ClaimNamesRemoved")
	env.merge(crdOf("buckets"), `metadata: {ownerReferences: null}`) // as after a restore
	env.waitField(xrd, nil, "status", "controllers", "compositeResourceClaimType")
	env.merge(xrd, `spec: {claimNames: {kind: Bucket, plural: buckets}}`)
	env.merge(claim, `spec: {size: marker}`)
	env.waitField(claim, "marker", "status", "value")
	if !metav1.IsControlledBy(env.Get(crdOf("buckets")), xrd) {
		t.Error("the XRD did not adopt the claim CRD")
	}
}

func TestClaimsAreReconciledAfterClaimNamesIsRemoved(t *testing.T) {
	env := newEnv(t)
	xrd := newXRD("Volume")
	claim := env.offer(xrd)
	xr := env.xrOf(claim)
	env.merge(xrd, `spec: {claimNames: null}`)
	env.WaitCondition(xrd, "Offered", "False", "ClaimNamesRemoved")
	env.restartOperator()
	env.merge(claim, `spec: {size: marker}`)
	env.waitField(claim, "marker", "status", "value")
	env.Delete(crdOf("volumes"))
	env.waitDeleted(xr)
	env.waitField(xrd, nil, "status", "controllers", "compositeResourceClaimType")
	env.expectField(crdOf("volumes"), nil, "metadata")
}

func TestDeletingAnXRDFinalizesFormerClaims(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	xrd := newXRD("Disk")
	env.offer(xrd)
	env.merge(xrd, `spec: {claimNames: null}`)
	env.merge(xrd, `spec: {claimNames: {kind: Drive, plural: drives}}`)
	env.waitField(xrd, "Drive", "status", "controllers", "compositeResourceClaimType", "kind")
	env.WaitReady(env.CreateXR(claimKind.GroupVersion().WithKind("Drive"), "db", object{"size": "s"}))
	env.AllowCascade(xrd)
	env.Delete(xrd)
	env.waitDeleted(crdOf("disks"), crdOf("drives"), crdOf("xdisks"))
}

func TestOrphaningAnXRDKeepsClaimsAndXRs(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	xrd := newXRD("Table")
	env.expectAccessGap(xrd)
	claim := env.offer(xrd)
	xr := env.Get(env.xrOf(claim))
	env.Must(env.Client.Delete(t.Context(), xrd, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	env.waitDeleted(xrd)
	env.Must(env.Client.Create(t.Context(), newXRD("Table")))
	env.merge(claim, `spec: {size: marker}`)
	env.waitField(claim, "marker", "status", "value")
	env.expectField(xr, xr.GetUID(), "metadata", "uid")
}

func TestEditorsCanManageClaimsButNotTheirStatus(t *testing.T) {
	t.Parallel()
	env := newEnv(t)
	env.Create(&rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: env.Namespace, Name: "tenant"},
		RoleRef:    rbacv1.RoleRef{Kind: "ClusterRole", Name: "edit"},
		Subjects:   []rbacv1.Subject{{Kind: "User", Name: "tenant"}},
	})
	canPatch := func(subresource string) bool {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: "tenant",
			ResourceAttributes: &authorizationv1.ResourceAttributes{
				Namespace: env.Namespace, Verb: "patch", Group: framework.Group, Resource: "databases", Subresource: subresource,
			},
		}}
		env.Must(env.Client.Create(t.Context(), review))
		return review.Status.Allowed
	}
	env.Eventually("access to claims", func() (bool, string) { return canPatch(""), "denied" })
	if canPatch("status") {
		t.Error("the edit role can write the status of claims")
	}
}

// expectAccessGap declares that the test revokes the operator's access to the XRD's kinds until the
// RBAC manager restores it. Foreground deletion removes the XRD's roles, and they cover only the CRDs
// that the XRD controls.
func (env *testEnv) expectAccessGap(xrd *v1.CompositeResourceDefinition) {
	env.ExpectForbidden(xrd.Spec.Names.Plural)
	env.ExpectForbidden(xrd.Spec.ClaimNames.Plural)
}
