// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"testing"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
)

func TestDeletingAnXRDDeletesClaimsFirst(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		xrd := claimtest.XRD(env.Group(), "Queue")
		claim := env.Offer(xrd)
		xr := env.XROf(claim)
		env.WaitEvent(xrd, "OfferClaim")
		env.Merge(claim, `metadata: {annotations: {crossplane.io/paused: "true"}}`)
		env.WaitCondition(claim, "Synced", "False", "ReconcilePaused")
		env.AllowCascade(xrd)
		env.Must(env.Client.Delete(t.Context(), xrd))
		env.WaitCondition(xrd, "Offered", "False", "TerminatingCompositeResourceClaim")
		env.WaitEvent(xrd, "RedactClaim")
		env.WaitField(claim, 0, "metadata", "deletionGracePeriodSeconds")
		env.Merge(xr, `spec: {size: marker}`)
		env.WaitField(xr, "marker", "status", "value")
		env.ExpectField(xrd, []string{"defined.apiextensions.crossplane.io", "offered.apiextensions.crossplane.io"}, "metadata", "finalizers")
		env.Merge(claim, `metadata: {annotations: null}`)
		env.WaitDeleted(xrd, claimtest.CRD(xrd, "queues"), claimtest.CRD(xrd, "xqueues"))
	})
}

func TestClaimsFollowTheReferenceableVersion(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		xrd := claimtest.XRD(env.Group(), "Cache")
		claim := env.Offer(xrd)
		xr := env.Get(env.XROf(claim))
		framework.Update(env.Env.Env, xrd, func(xrd *v1.CompositeResourceDefinition) {
			xrd.Spec.Versions = append(xrd.Spec.Versions, *xrd.Spec.Versions[0].DeepCopy())
			xrd.Spec.Versions[0].Referenceable, xrd.Spec.Versions[1].Name = false, "v2"
		})
		v2 := xrd.Spec.Group + "/v2"
		env.WaitField(xrd, map[string]any{"apiVersion": v2, "kind": "Cache"}, "status", "controllers", "compositeResourceClaimType")
		env.WaitField(xr, v2, "spec", "claimRef", "apiVersion")
		env.ExpectField(claim, v2, "spec", "resourceRef", "apiVersion")
		env.ExpectField(xr, xr.GetUID(), "metadata", "uid")
	})
}
