// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package replicas

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// A platform has one XR named "shop" of each of three kinds:
//
//   - The Stack requires ConfigMap "settings" and composes the Tier.
//   - The Tier requires ConfigMaps "settings" and "limits", and composes a Gadget.
//   - The Probe requires that Gadget, and reports its color.
type platform struct {
	*testEnv

	stack, tier, probe schema.GroupVersionKind
}

func platformFunction(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, key, observed := respond.To(req), functions.XR(req), respond.Observed(req)
	respond.Ready(rsp, fnv1.Ready_READY_TRUE)
	read := func(name string) string {
		respond.Require(rsp, name, framework.ConfigMapSelector(key.Namespace, name))
		found, _ := respond.Required(req, name)
		return framework.Value(found)
	}
	switch observed["kind"] {
	case "Stack":
		respond.Desire(rsp, "tier", map[string]any{
			"apiVersion": observed["apiVersion"], "kind": "Tier", "metadata": map[string]any{"name": key.Name},
			"spec": map[string]any{"color": read("settings")},
		}, fnv1.Ready_READY_TRUE)
	case "Tier":
		color, _, _ := unstructured.NestedString(observed, "spec", "color")
		color += "-" + read("settings") + "-" + read("limits")
		respond.Desire(rsp, "gadget", framework.Gadget(key.Name, map[string]any{"color": color}), fnv1.Ready_READY_TRUE)
	default:
		apiVersion, kind := framework.GadgetKind.ToAPIVersionAndKind()
		respond.Require(rsp, "gadget", respond.Selector{APIVersion: apiVersion, Kind: kind, Namespace: key.Namespace, Name: key.Name})
		if gadgets, _ := respond.Required(req, "gadget"); len(gadgets) > 0 {
			color, _, _ := unstructured.NestedString(gadgets[0], "spec", "color")
			respond.Status(rsp, map[string]any{"value": color})
		}
	}
	return rsp, nil
}

// createPlatform creates a platform on the default shard, and waits until it is ready.
func (env *testEnv) createPlatform() *platform {
	env.T.Helper()
	kinds := env.DefineKinds("Stack", "Tier", "Probe")
	p := &platform{testEnv: env, stack: kinds[0], tier: kinds[1], probe: kinds[2]}
	env.ServeFunction("platform", platformFunction)
	for _, kind := range kinds {
		env.CreateComposition(kind, framework.Step("platform", nil))
	}
	env.Create(env.ConfigMap("settings", nil, map[string]string{"value": "red"}))
	env.Create(env.ConfigMap("limits", nil, map[string]string{"value": "low"}))
	env.WaitReady(env.CreateXR(p.stack, "shop", nil), env.CreateXR(p.probe, "shop", nil), env.Object(p.tier, "shop"))
	env.Eventually("the Probe to read the Gadget", env.HasField(env.Object(p.probe, "shop"), "red-red-low", "status", "value"))
	return p
}

// place moves the Stack and Tier XRDs. The Probe XRD stays on the default shard.
func (p *platform) place(stack, tier shard.Name) {
	p.T.Helper()
	p.assign(p.stack, stack)
	p.assign(p.tier, tier)
	p.waitOwner(p.stack, stack)
	p.waitOwner(p.tier, tier)
}
