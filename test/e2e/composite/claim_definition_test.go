// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// This operator has no validation webhook, which would deny these XRDs.
func TestCollidingClaimNamesDeleteNothing(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newClaimEnv(t)
	env.restartOperator()
	claim := env.CreateClaim("db", nil)
	gadget := env.CreateXR(framework.GadgetKind, "gadget", nil)
	for _, tc := range []struct{ kind, claimKind, plural, want string }{
		{"Plain", "Gadget", "gadgets", "choose another group or name for the claim kind"},
		{"Taken", "Database", "databases", "choose another group or name for the claim kind"},
		{"Alias", "Database", "aliases", "rejected the names"},
		{"Self", "Self", "xselfs", "must differ from spec.names.plural"},
	} {
		xrd := claimtest.XRD(framework.Group, tc.kind)
		xrd.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: tc.claimKind, Plural: tc.plural}
		env.Create(xrd)
		env.WaitConditionMessage(xrd, "Offered", tc.want)
		env.WaitEstablished("X" + tc.kind)
		env.Delete(xrd)
	}
	env.Merge(claim, `spec: {size: marker}`)
	env.WaitField(claim, "marker", "status", "value")
	env.ExpectField(gadget, gadget.GetResourceVersion(), "metadata", "resourceVersion")
}

func TestClaimsAreReconciledAfterClaimNamesIsRemoved(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newClaimEnv(t)
	env.restartOperator()
	xrd := claimtest.XRD(framework.Group, "Volume")
	claim := env.Offer(xrd)
	xr := env.XROf(claim)
	env.Merge(xrd, `spec: {claimNames: null}`)
	env.WaitCondition(xrd, "Offered", "False", "ClaimNamesRemoved")
	env.restartOperator()
	env.Merge(claim, `spec: {size: marker}`)
	env.WaitField(claim, "marker", "status", "value")
	env.Delete(claimtest.CRD(xrd, "volumes"))
	env.WaitDeleted(xr)
	env.WaitField(xrd, nil, "status", "controllers", "compositeResourceClaimType")
	env.ExpectField(claimtest.CRD(xrd, "volumes"), nil, "metadata")
}
