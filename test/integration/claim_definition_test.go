// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestClaimsAreFinalizedAfterTheXRKindIsGone(t *testing.T) {
	env := claimtest.NewTeams(t)
	xrd := claimtest.XRD(env.Group(), "Topic")
	expectAccessGap(env, xrd)
	claim := env.Offer(xrd)
	env.Merge(claim, `metadata: {annotations: {crossplane.io/paused: "true"}}`)
	env.AllowCascade(xrd)
	env.Must(env.Client.Delete(t.Context(), xrd))
	env.WaitCondition(xrd, "Offered", "False", "TerminatingCompositeResourceClaim")
	env.Delete(claimtest.CRD(xrd, "xtopics"))
	env.Merge(claim, `metadata: {annotations: null}`)
	env.WaitDeleted(xrd, claimtest.CRD(xrd, "topics"))
}

func TestClaimsSurviveARemovedOfferAndAnOrphanedCRD(t *testing.T) {
	label.Mark(t, label.Safety)
	env := claimtest.NewTeams(t)
	xrd := claimtest.XRD(env.Group(), "Bucket")
	expectAccessGap(env, xrd)
	claim := env.Offer(xrd)
	env.Merge(xrd, `spec: {claimNames: null}`)
	env.WaitCondition(xrd, "Offered", "False", "ClaimNamesRemoved")
	env.Merge(claimtest.CRD(xrd, "buckets"), `metadata: {ownerReferences: null}`) // as after a restore
	env.WaitField(xrd, nil, "status", "controllers", "compositeResourceClaimType")
	env.Merge(xrd, `spec: {claimNames: {kind: Bucket, plural: buckets}}`)
	env.Merge(claim, `spec: {size: marker}`)
	env.WaitField(claim, "marker", "status", "value")
	if !metav1.IsControlledBy(env.Get(claimtest.CRD(xrd, "buckets")), xrd) {
		t.Error("the XRD did not adopt the claim CRD")
	}
}

func TestDeletingAnXRDFinalizesFormerClaims(t *testing.T) {
	env := claimtest.NewTeams(t)
	xrd := claimtest.XRD(env.Group(), "Tape")
	// The RBAC manager revokes access to a former claim kind when its CRD is gone. That can happen
	// between the operator's read of the terminating CRD and its list of the claims.
	env.ExpectForbidden(xrd.Spec.ClaimNames.Plural)
	tape := env.Offer(xrd)
	env.Merge(xrd, `spec: {claimNames: null}`)
	env.Merge(xrd, `spec: {claimNames: {kind: Drive, plural: drives}}`)
	env.WaitField(xrd, "Drive", "status", "controllers", "compositeResourceClaimType", "kind")
	env.WaitReady(env.CreateXR(tape.GroupVersionKind().GroupVersion().WithKind("Drive"), "db", map[string]any{"size": "s"}))
	env.AllowCascade(xrd)
	env.Delete(xrd)
	env.WaitDeleted(claimtest.CRD(xrd, "tapes"), claimtest.CRD(xrd, "drives"), claimtest.CRD(xrd, "xtapes"))
}

func TestOrphaningAnXRDKeepsClaimsAndXRs(t *testing.T) {
	label.Mark(t, label.Safety)
	env := claimtest.NewTeams(t)
	xrd := claimtest.XRD(env.Group(), "Table")
	expectAccessGap(env, xrd)
	claim := env.Offer(xrd)
	xr := env.Get(env.XROf(claim))
	env.Must(env.Client.Delete(t.Context(), xrd, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	env.WaitDeleted(xrd)
	env.Must(env.Client.Create(t.Context(), claimtest.XRD(env.Group(), "Table")))
	env.Merge(claim, `spec: {size: marker}`)
	env.WaitField(claim, "marker", "status", "value")
	env.ExpectField(xr, xr.GetUID(), "metadata", "uid")
}

func TestEditorsCanManageClaimsButNotTheirStatus(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	env.Create(&rbacv1.RoleBinding{
		Namespace: env.Namespace, Name: "tenant",
		RoleRef:  rbacv1.RoleRef{Kind: "ClusterRole", Name: "edit"},
		Subjects: []rbacv1.Subject{{Kind: "User", Name: "tenant"}},
	})
	canPatch := func(subresource string) bool {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: "tenant",
			ResourceAttributes: &authorizationv1.ResourceAttributes{
				Namespace: env.Namespace, Verb: "patch", Group: framework.Group, Resource: "teams", Subresource: subresource,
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
func expectAccessGap(env claimtest.Teams, xrd *v1.CompositeResourceDefinition) {
	env.ExpectForbidden(xrd.Spec.Names.Plural)
	env.ExpectForbidden(xrd.Spec.ClaimNames.Plural)
}
