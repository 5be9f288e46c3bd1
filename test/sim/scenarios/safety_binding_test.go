// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

const (
	nestedTeam  = "resources: {nested: {apiVersion: $GROUP/v1, kind: XTeam, metadata: {name: $NS-nested}, spec: {$TEAM, owner: bob}}}"
	refToTeamXR = "resourceRef: {apiVersion: $GROUP/v1, kind: XTeam, name: $NS-%s}"
)

// claimedTeams returns the XRs of the claims in the test's namespace, and deletes them when the
// test ends.
func claimedTeams(env scenario.Declared) []unstructured.Unstructured {
	env.T.Helper()
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(framework.XTeamKind)
	env.Must(env.Client.List(env.T.Context(), list, client.MatchingLabels{v1.LabelClaimNamespace: env.Namespace}))
	for i := range list.Items {
		env.T.Cleanup(func() { env.DeleteInstance(&list.Items[i]) })
	}
	return list.Items
}

func TestXROfAClaimIsNeverAdopted(t *testing.T) {
	t.Parallel()
	for name, metadata := range map[string]string{
		"ByName":           "",
		"WithForgedLabels": "labels: {crossplane.io/composite: $NS-bob}, annotations: {crossplane.io/composition-resource-name: nested}",
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := scenario.NewDeclared(framework.Parallel(t))
				claim := env.Declare(framework.TeamKind, "alice", "$TEAM, readers: [alice], "+refToTeamXR, "nested")
				env.Edit(claim, "metadata: {%s}, spec: {marked: true}", metadata)
				nested := env.Empty(framework.XTeamKind, "nested")
				env.Eventually("the claim to be applied", env.HasField(nested, true, "spec", "marked"))

				bob := env.Declare(framework.XTeamKind, "bob", "$TEAM, "+nestedTeam)
				env.WaitSyncError(bob, "belongs to a claim")
				env.Expect(env.HasField(nested, nil, "metadata", "ownerReferences"))
				env.Expect(env.HasField(nested, nil, "spec", "owner"))

				env.Delete(claim)
				env.WaitReady(bob)
				env.Expect(env.HasField(nested, "bob", "spec", "owner"))
				env.Expect(env.HasField(nested, nil, "spec", "readers"))
			})
		})
	}
}

// The same conflict, in the other order.
func TestClaimCannotBindANestedXRThatLostItsController(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := scenario.NewDeclared(framework.Parallel(t))
		bob, nested := env.Declare(framework.XTeamKind, "bob", "$TEAM, "+nestedTeam), env.Empty(framework.XTeamKind, "nested")
		env.WaitReady(bob)
		t.Cleanup(func() { env.DeleteInstance(nested) })
		env.Must(env.Client.Delete(t.Context(), bob, client.PropagationPolicy("Orphan")))
		env.Eventually("the parent to be deleted", env.Gone(bob))

		env.WaitSyncError(env.Declare(framework.TeamKind, "alice", "$TEAM, "+refToTeamXR, "nested"), "claimRef does not name this claim")
		env.Expect(env.HasField(nested, nil, "spec", "claimRef"))
	})
}

func TestClaimHasOneXR(t *testing.T) {
	t.Parallel()
	for name, static := range map[string]bool{"CreatedForTheClaim": false, "OlderThanTheClaim": true} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := scenario.NewDeclared(framework.Parallel(t))
				first, unbound := env.Empty(framework.XTeamKind, "first"), env.Declare(framework.XTeamKind, "unbound", "$TEAM")
				if static {
					env.WaitReady(env.Declare(framework.XTeamKind, "first", "$TEAM"))
				}
				claim := env.Declare(framework.TeamKind, "alice", "$TEAM, "+refToTeamXR, "first")
				if static {
					claimtest.Offer(env.Env, first, claim)
				}
				env.WaitReady(claim)
				uid := env.WaitUID(first)

				for _, target := range []string{"a", "b", "c", "unbound"} {
					env.Edit(claim, "spec: {"+refToTeamXR+"}", target)
					env.WaitSyncError(claim, fmt.Sprintf(`%s-%s", because the claim already has an XR`, env.Namespace, target), first.GetName())
				}
				env.WaitCondition(first, "ClaimMissing", "True", "ClaimNamesAnotherXR")
				env.Expect(env.HasField(unbound, nil, "spec", "claimRef"))

				env.Edit(claim, "spec: {resourceRef: null}")
				env.Eventually("the reference to be restored", env.HasField(claim, first.GetName(), "spec", "resourceRef", "name"))
				env.Eventually("the condition to be removed", env.Lacks(first, "ClaimMissing"))
				env.Expect(env.Intact(first, uid))
				if got := len(claimedTeams(env)); got != 1 {
					t.Errorf("got %d XRs, want 1", got)
				}
				env.Delete(claim)
				env.Eventually("the XR to be deleted", env.Gone(first))
			})
		})
	}
}

func TestXRWithoutItsClaimIsReported(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := scenario.NewDeclared(framework.Parallel(t))
		claim := env.Declare(framework.TeamKind, "alice", "$TEAM")
		env.WaitReady(claim)
		xr := &claimedTeams(env)[0]
		env.Expect(env.Lacks(xr, "ClaimMissing"))

		// While the claim is paused, the operator does not restore the finalizer.
		env.Edit(claim, `metadata: {finalizers: null, annotations: {crossplane.io/paused: "true"}}`)
		env.Delete(claim)
		if got := env.WaitCondition(xr, "ClaimMissing", "True", "ClaimNotFound"); !strings.Contains(got, env.Namespace+"/alice") {
			t.Errorf("got message %q, want the name of the claim", got)
		}

		env.WaitReady(env.Declare(framework.TeamKind, "alice", "$TEAM, resourceRef: {apiVersion: $GROUP/v1, kind: XTeam, name: %s}", xr.GetName()))
		env.Eventually("the condition to be removed", env.Lacks(xr, "ClaimMissing"))
		env.Expect(env.Intact(xr, xr.GetUID()))
	})
}

func TestXRThatItsClaimHasDeletedReportsNoMissingClaim(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := holdtest.NewAccess(t, framework.XTeamKind)
		called, claimIsGone := make(chan struct{}), make(chan struct{})
		announce := sync.OnceFunc(func() { close(called) })
		env.ServeFunction("slow", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			announce()
			<-claimIsGone
			return holdtest.Function(req)
		})
		claim := env.Start(map[string]any{})
		x := env.Get(xrOf(env, claim))
		framework.Update(env.Env, env.Composition, func(c *v1.Composition) {
			c.Spec.Pipeline[0] = framework.Step(env.FunctionName("slow"), map[string]any{})
		})
		<-called
		env.Delete(claim)
		close(claimIsGone)
		env.Eventually("the deletion of the XR", env.Gone(x))
		env.Settle()
		if notes := warningsAbout(env, x, "ClaimMissing"); len(notes) > 0 {
			t.Errorf("the XR has the warnings %q", notes)
		}
	})
}
