// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package replicas

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestClaimsAndHeldDeletionsFollowTheirXRD(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newEnv(t)
	env.startShard(shard.Default)
	a := env.startShard("a")
	xrd := framework.XRD("Vault", v1.ScopeLegacyCluster, framework.OpenSchema)
	xrd.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: "VaultClaim", Plural: "vaultclaims"}
	env.Create(xrd)
	kind := env.WaitEstablished("Vault")
	env.WaitCondition(xrd, "Offered", "True", "WatchingCompositeResourceClaim")
	cm := env.ConfigMap("settings", nil, map[string]string{"value": "desired"})
	env.Create(cm)
	env.ServeFunction("vault", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Require(rsp, "settings", framework.ConfigMapSelector(env.Namespace, "settings"))
		found, _ := respond.Required(req, "settings")
		respond.Status(rsp, map[string]any{"value": framework.Value(found)})
		if framework.Value(found) == "desired" {
			respond.Desire(rsp, "data", env.Object(framework.GadgetKind, "data").Object, fnv1.Ready_READY_TRUE)
		}
		return rsp, nil
	})
	env.CreateComposition(kind, framework.Step("vault", nil))
	env.ProtectNamespace(env.Namespace)
	claim := env.CreateXR(kind.GroupVersion().WithKind("VaultClaim"), "claim", nil)
	env.WaitReady(claim)
	propagate := func(value string) {
		framework.Update(env.Env, cm, func(c *corev1.ConfigMap) { c.Data["value"] = value })
		env.Eventually("the claim's status", env.HasField(claim, value, "status", "value"))
	}
	propagate("undesired")
	hold := env.WaitHold(claim).ID

	env.assign(kind, "a")
	env.waitOwner(kind, "a")
	propagate("moved")
	gadget := env.Get(env.Object(framework.GadgetKind, "data"))
	if now := env.WaitHold(claim).ID; now != hold || gadget.GetName() == "" {
		t.Errorf("the move changed hold %v to %v; the held resource is %v", hold, now, gadget)
	}

	t.Log("Delete the XRD while its shard is down")
	a.Stop()
	env.AllowCascade(xrd)
	env.Must(env.Client.Delete(t.Context(), xrd))
	env.waitMissing("a")
	env.assign(kind, "Not_Valid")
	env.waitMissing("Not_Valid")
	if got := env.Get(claim); got.GetName() == "" || got.GetDeletionTimestamp() != nil {
		t.Error("the claim was deleted while no shard owned its XRD")
	}
	env.assign(kind, shard.Default)
	env.Delete(xrd)
	env.expectWriters([]string{"vaults", "vaultclaims"}, shard.Default, "a", shard.Default)
}
