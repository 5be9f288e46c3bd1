// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// emptyClaimSpec has every reference of a claim as a template renders it for an unset value.
func emptyClaimSpec(env claimtest.Teams, policy string) map[string]any {
	return env.Spec(map[string]any{
		"size": "s", "compositionUpdatePolicy": policy,
		"compositionRef": claimtest.Named(""), "compositionRevisionRef": claimtest.Named(""), "writeConnectionSecretToRef": claimtest.Named(""),
		"compositionRevisionSelector": map[string]any{"matchLabels": map[string]any{}},
		"resourceRef":                 map[string]any{"apiVersion": "", "kind": "", "name": ""},
	})
}

func TestEmptyValuesOfAClaimAreUnset(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		for name, policy := range map[string]string{"automatic": "Automatic", "manual": "Manual"} {
			claim := env.Object(env.Kind, name)
			claim.SetLabels(map[string]string{v1.LabelComposite: ""})
			claim.Object["spec"] = emptyClaimSpec(env, policy)
			render := func() {
				env.Must(env.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(claim.DeepCopy()), client.FieldOwner("helm"), client.ForceOwnership))
				env.WaitField(claim, env.Namespace, "spec", "compositionRef", "name")
				env.WaitReady(claim)
			}
			t.Cleanup(func() { env.Delete(claim) })
			render()
			xr := env.Get(env.XROf(claim))
			render() // as in an upgrade of the release
			claimtest.ExpectNoLoop(env, claim, xr)
			env.ExpectField(claim, xr.GetName(), "spec", "resourceRef", "name")
			env.ExpectField(xr, xr.GetName(), "metadata", "labels", v1.LabelComposite)
			env.ExpectField(xr, xr.Object["spec"], "spec")
		}
	})
}

func TestEmptyValuesOfComposedXRsAndClaimsAreUnset(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env := claimtest.NewTeams(t)
		claim, xr := env.Object(env.Kind, "nested"), env.NewXR(map[string]any{
			"size": "s", "compositionRef": claimtest.Named(""), "compositionRevisionRef": claimtest.Named(""), "resourceRefs": []any{},
			"composeIn": env.Namespace, "writeConnectionSecretToRef": map[string]any{"name": "", "namespace": env.Namespace},
		})
		claim.Object["spec"] = emptyClaimSpec(env, "Automatic")
		desiredClaim, desiredXR := claim.DeepCopy().Object, xr.DeepCopy().Object
		composition := env.Compose(framework.ClusterAppKind, "parent", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp := respond.To(req)
			respond.Desire(rsp, "claim", desiredClaim, fnv1.Ready_READY_TRUE)
			respond.Desire(rsp, "xr", desiredXR, fnv1.Ready_READY_TRUE)
			return rsp, nil
		})
		parent := env.Object(framework.ClusterAppKind, env.Namespace)
		parent.SetNamespace("")
		parent.Object["spec"] = framework.ComposedBy(composition)
		env.Create(parent)
		env.WaitReady(parent, claim, xr)
		env.WaitSecret(fmt.Sprint(env.Field(xr, "metadata", "uid")), "s")
		claimtest.ExpectNoLoop(env, parent, claim, xr)
		env.ExpectField(xr, env.Namespace, "spec", "compositionRef", "name")
	})
}
