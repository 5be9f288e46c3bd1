// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// composeByVersion is claimtest.Compose, and reports the XR's version in its status.
func composeByVersion(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, err := claimtest.Compose(req)
	xr := &unstructured.Unstructured{Object: respond.Observed(req)}
	version := xr.GroupVersionKind().Version
	respond.Status(rsp, map[string]any{"value": version})
	return rsp, err
}

func TestXRStopsUntilItNamesACompositionForANewVersion(t *testing.T) {
	label.Mark(t, label.Safety)
	env := claimtest.Teams{Env: claimtest.Env{Env: framework.Parallel(t)}}
	env.ServeFunction("versions", composeByVersion)
	xrd := claimtest.XRD(env.Group(), "Store")
	old, next := schema.GroupVersion{Group: env.Group(), Version: "v1"}, schema.GroupVersion{Group: env.Group(), Version: "v2"}
	env.Kind, env.XRKind = old.WithKind("Store"), old.WithKind("XStore")
	compose := func(name string, version schema.GroupVersion, label string) *v1.Composition {
		c := claimtest.Composition(env.Namespace+"-"+name, version.WithKind("XStore"), env.FunctionName("versions"))
		c.Labels, c.Annotations[v1.AnnotationDeletionGracePeriod] = map[string]string{"tier": label}, "0s"
		env.Create(c)
		return c
	}
	first, removed := compose("first", old, "gold"), compose("removed", old, "silver")
	xrd.Spec.DefaultCompositionRef.Name = first.Name
	env.Create(xrd)
	env.WaitOffered(xrd)

	spec := func(tier string, fields map[string]any) map[string]any {
		env.Defaults = map[string]any{"composeIn": env.Namespace, "compositionSelector": map[string]any{"matchLabels": map[string]any{"tier": tier}}}
		return env.Spec(fields)
	}
	create := func(name string, spec map[string]any) *unstructured.Unstructured {
		xr := env.NewXR(spec)
		xr.SetName(env.Namespace + "-" + name)
		env.Create(xr)
		return xr
	}
	selected, pruned := create("selected", spec("gold", nil)), create("pruned", spec("silver", nil))
	defaulted, claim := create("defaulted", spec("", map[string]any{"compositionSelector": nil})), env.CreateClaim("selected", spec("gold", nil))
	manual := create("manual", spec("gold", map[string]any{"compositionUpdatePolicy": "Manual"}))
	env.WaitReady(selected, pruned, defaulted, claim, manual)
	env.Settle()
	claimed := env.XROf(claim)
	intact := map[*unstructured.Unstructured]framework.Check{}
	for _, xr := range []*unstructured.Unstructured{selected, pruned, defaulted, claimed, manual} {
		data := env.ConfigMap(env.Field(xr, "spec", "resourceRefs").([]any)[0].(map[string]any)["name"].(string), nil, nil)
		intact[xr] = env.Intact(data, env.WaitUID(data))
	}

	second := compose("second", next, "gold")
	compose("replacement", next, "silver")
	env.Delete(removed)
	framework.Update(env.Env.Env, xrd, func(d *v1.CompositeResourceDefinition) {
		version := *d.Spec.Versions[0].DeepCopy()
		version.Name, d.Spec.Versions[0].Referenceable = "v2", false
		d.Spec.Versions, d.Spec.DefaultCompositionRef.Name = append(d.Spec.Versions, version), second.Name
	})
	for xr, check := range intact {
		env.WaitSyncError(xr, "set spec.compositionRef.name", "to a Composition for "+next.String())
		env.ExpectField(xr, "v1", "status", "value")
		env.Consistently("the resource of "+xr.GetName()+" stays", 0, check)
	}
	env.WaitSyncError(manual, "spec.compositionRevisionRef.name")
	env.WaitSyncError(claimed, "spec.compositionRef.name of the claim")
	env.WaitConditionMessage(claim, "Synced", claimed.GetName()+`" failed to reconcile`)

	for _, obj := range []*unstructured.Unstructured{selected, pruned, defaulted, claim} {
		env.Merge(obj, `spec: {compositionRef: {name: %s}}`, second.Name)
		env.WaitField(obj, "v2", "status", "value")
		env.WaitReady(obj)
	}
	claimtest.ExpectNoLoop(env, claim, claimed)
	for xr, check := range intact {
		env.Consistently("the resource of "+xr.GetName()+" stays", 0, check)
	}
}
