// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

const (
	nestedTeam  = "resources: {nested: {apiVersion: $GROUP/v1, kind: XTeam, metadata: {name: $NS-nested}, spec: {$TEAM, owner: bob}}}"
	refToTeamXR = "resourceRef: {apiVersion: $GROUP/v1, kind: XTeam, name: $NS-%s}"
)

// claimedTeams returns the XRs of the claims in the test's namespace, and deletes them when the
// test ends.
func (env declaredEnv) claimedTeams() []unstructured.Unstructured {
	env.T.Helper()
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(framework.XTeamKind)
	env.Must(env.Client.List(env.T.Context(), list, client.MatchingLabels{v1.LabelClaimNamespace: env.Namespace}))
	for i := range list.Items {
		env.T.Cleanup(func() { env.DeleteInstance(&list.Items[i]) })
	}
	return list.Items
}

// X16.
func TestXROfAClaimIsNeverAdopted(t *testing.T) {
	t.Parallel()
	for name, metadata := range map[string]string{
		"ByName":           "",
		"WithForgedLabels": "labels: {crossplane.io/composite: $NS-bob}, annotations: {crossplane.io/composition-resource-name: nested}",
	} {
		t.Run(name, func(t *testing.T) {
			env := newDeclaredEnv(safetyEnv{framework.Parallel(t)})
			claim := env.declare(framework.TeamKind, "alice", "$TEAM, readers: [alice], "+refToTeamXR, "nested")
			env.edit(claim, "metadata: {%s}, spec: {marked: true}", metadata)
			nested := env.object(framework.XTeamKind, "nested")
			env.Eventually("the claim to be applied", env.HasField(nested, true, "spec", "marked"))

			bob := env.declare(framework.XTeamKind, "bob", "$TEAM, "+nestedTeam)
			env.WaitSyncError(bob, "belongs to a claim")
			env.expect(env.HasField(nested, nil, "metadata", "ownerReferences"))
			env.expect(env.HasField(nested, nil, "spec", "owner"))

			env.Delete(claim)
			env.WaitReady(bob)
			env.expect(env.HasField(nested, "bob", "spec", "owner"))
			env.expect(env.HasField(nested, nil, "spec", "readers"))
		})
	}
}

// X16, in the other order.
func TestClaimCannotBindANestedXRThatLostItsController(t *testing.T) {
	env := newDeclaredEnv(safetyEnv{framework.Parallel(t)})
	bob, nested := env.declare(framework.XTeamKind, "bob", "$TEAM, "+nestedTeam), env.object(framework.XTeamKind, "nested")
	env.WaitReady(bob)
	t.Cleanup(func() { env.DeleteInstance(nested) })
	env.Must(env.Client.Delete(t.Context(), bob, client.PropagationPolicy("Orphan")))
	env.Eventually("the parent to be deleted", env.Gone(bob))

	env.WaitSyncError(env.declare(framework.TeamKind, "alice", "$TEAM, "+refToTeamXR, "nested"), "composed by another XR")
	env.expect(env.HasField(nested, nil, "spec", "claimRef"))
}

// X17.
func TestClaimHasOneXR(t *testing.T) {
	t.Parallel()
	for name, static := range map[string]bool{"CreatedForTheClaim": false, "OlderThanTheClaim": true} {
		t.Run(name, func(t *testing.T) {
			env := newDeclaredEnv(safetyEnv{framework.Parallel(t)})
			first, unbound := env.object(framework.XTeamKind, "first"), env.declare(framework.XTeamKind, "unbound", "$TEAM")
			if static {
				env.WaitReady(env.declare(framework.XTeamKind, "first", "$TEAM"))
			}
			claim := env.declare(framework.TeamKind, "alice", "$TEAM, "+refToTeamXR, "first")
			env.WaitReady(claim)
			uid := env.WaitUID(first)

			for _, target := range []string{"a", "b", "c", "unbound"} {
				env.edit(claim, "spec: {"+refToTeamXR+"}", target)
				env.WaitSyncError(claim, fmt.Sprintf(`%s-%s", because the claim already has an XR`, env.Namespace, target), first.GetName())
			}
			env.WaitCondition(first, "ClaimMissing", "True", "ClaimNamesAnotherXR")
			env.expect(env.HasField(unbound, nil, "spec", "claimRef"))

			env.edit(claim, "spec: {resourceRef: null}")
			env.Eventually("the reference to be restored", env.HasField(claim, first.GetName(), "spec", "resourceRef", "name"))
			env.Eventually("the condition to be removed", env.lacks(first, "ClaimMissing"))
			env.expect(env.Intact(first, uid))
			if got := len(env.claimedTeams()); got != 1 {
				t.Errorf("got %d XRs, want 1", got)
			}
			env.Delete(claim)
			env.Eventually("the XR to be deleted", env.Gone(first))
		})
	}
}

// X17.
func TestXRWithoutItsClaimIsReported(t *testing.T) {
	env := newDeclaredEnv(safetyEnv{framework.Parallel(t)})
	claim := env.declare(framework.TeamKind, "alice", "$TEAM")
	env.WaitReady(claim)
	xr := &env.claimedTeams()[0]
	env.expect(env.lacks(xr, "ClaimMissing"))

	// While the claim is paused, the operator does not restore the finalizer.
	env.edit(claim, `metadata: {finalizers: null, annotations: {crossplane.io/paused: "true"}}`)
	env.Delete(claim)
	if got := env.WaitCondition(xr, "ClaimMissing", "True", "ClaimNotFound"); !strings.Contains(got, env.Namespace+"/alice") {
		t.Errorf("got message %q, want the name of the claim", got)
	}

	env.WaitReady(env.declare(framework.TeamKind, "alice", "$TEAM, resourceRef: {apiVersion: $GROUP/v1, kind: XTeam, name: %s}", xr.GetName()))
	env.Eventually("the condition to be removed", env.lacks(xr, "ClaimMissing"))
	env.expect(env.Intact(xr, xr.GetUID()))
}
