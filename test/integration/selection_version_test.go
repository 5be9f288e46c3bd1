// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// composeByVersion is claimtest.Compose, and reports the XR's version in its status. For v2 it
// composes nothing if spec.drop is set.
func composeByVersion(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, err := claimtest.Compose(req)
	xr := &unstructured.Unstructured{Object: respond.Observed(req)}
	version := xr.GroupVersionKind().Version
	respond.Status(rsp, map[string]any{"value": version})
	if drop, _, _ := unstructured.NestedBool(xr.Object, "spec", "drop"); drop && version == "v2" {
		rsp.Desired.Resources = nil
	}
	return rsp, err
}

func TestChosenCompositionIsSelectedAgainForANewVersion(t *testing.T) {
	env := claimEnv{claimtest.Env{Env: framework.Parallel(t)}}
	env.ServeFunction("versions", composeByVersion)
	xrd := claimtest.XRD(env.group(), "Store")
	old, next := schema.GroupVersion{Group: env.group(), Version: "v1"}, schema.GroupVersion{Group: env.group(), Version: "v2"}
	env.Kind, env.XRKind = old.WithKind("Store"), old.WithKind("XStore")
	compose := func(name string, version schema.GroupVersion, label string) *v1.Composition {
		c := claimtest.Composition(env.Namespace+"-"+name, version.WithKind("XStore"), env.FunctionName("versions"))
		c.Labels, c.Annotations[v1.AnnotationDeletionGracePeriod] = map[string]string{"tier": label}, "0s"
		env.Create(c)
		return c
	}
	first, removed := compose("first", old, "gold"), compose("removed", old, "silver")
	bronze := compose("ambiguous", old, "bronze")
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
	// apply names the Composition that the operator has already chosen.
	apply := func(obj *unstructured.Unstructured) {
		pin := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"compositionRef": claimtest.Named(first.Name)}}}
		pin.SetGroupVersionKind(obj.GroupVersionKind())
		pin.SetNamespace(obj.GetNamespace())
		pin.SetName(obj.GetName())
		env.Must(env.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(pin), client.FieldOwner("user")))
	}
	named := map[string]any{"compositionRef": claimtest.Named(first.Name)}
	selected, dropping := create("selected", spec("gold", nil)), create("dropping", spec("gold", map[string]any{"drop": true}))
	pruned, ambiguous := create("pruned", spec("silver", nil)), create("ambiguous", spec("bronze", nil))
	defaulted, claim := create("defaulted", spec("", map[string]any{"compositionSelector": nil})), env.CreateClaim("selected", spec("gold", nil))
	applied, appliedClaim := create("applied", spec("gold", nil)), env.CreateClaim("applied", spec("gold", nil))
	namedXR, namedClaim := create("named", spec("gold", named)), env.CreateClaim("named", spec("gold", named))
	manual := create("manual", spec("gold", map[string]any{"compositionUpdatePolicy": "Manual"}))
	env.WaitReady(selected, dropping, pruned, ambiguous, defaulted, claim, applied, appliedClaim, namedXR, namedClaim, manual)
	apply(applied)
	apply(appliedClaim)
	env.Settle()
	data := env.ConfigMap(env.Field(dropping, "spec", "resourceRefs").([]any)[0].(map[string]any)["name"].(string), nil, nil)
	uid := env.WaitUID(data)

	second, replacement := compose("second", next, "gold"), compose("replacement", next, "silver")
	one, other := compose("one", next, "bronze"), compose("other", next, "bronze")
	env.Delete(removed)
	framework.Update(env.Env.Env, xrd, func(d *v1.CompositeResourceDefinition) {
		version := *d.Spec.Versions[0].DeepCopy()
		version.Name, d.Spec.Versions[0].Referenceable = "v2", false
		d.Spec.Versions, d.Spec.DefaultCompositionRef.Name = append(d.Spec.Versions, version), second.Name
	})
	waitSwitched := func(obj *unstructured.Unstructured, to *v1.Composition) {
		env.WaitField(obj, "v2", "status", "value")
		env.WaitField(obj, to.Name, "spec", "compositionRef", "name")
		env.WaitReady(obj)
	}
	for obj, to := range map[*unstructured.Unstructured]*v1.Composition{selected: second, dropping: second, defaulted: second, claim: second, pruned: replacement} {
		waitSwitched(obj, to)
	}
	env.WaitField(selected, nil, "metadata", "annotations", v1.AnnotationReselected)
	expectNoLoop(env, claim, env.XROf(claim))

	t.Log("A user's choice stays, and the operator does not pick one of several matches")
	for _, xr := range []*unstructured.Unstructured{applied, env.XROf(appliedClaim), namedXR, env.XROf(namedClaim), manual} {
		env.WaitSyncError(xr, "cannot use Composition")
		env.ExpectField(xr, first.Name, "spec", "compositionRef", "name")
	}
	env.WaitSyncError(ambiguous, "2 Compositions")
	env.Delete(bronze)
	env.WaitSyncError(ambiguous, "cannot find", "2 Compositions")
	env.Delete(other)
	waitSwitched(ambiguous, one)

	t.Log("The switch deletes nothing until a user allows it")
	env.WaitCondition(dropping, "DeletionsHeld", "True", "InputsIncomplete")
	if refs := fmt.Sprint(env.Field(dropping, "spec", "resourceRefs")); strings.Contains(refs, data.Name) {
		t.Errorf("Crossplane would delete the resource after a rollback, because resourceRefs is %s", refs)
	}
	env.Reconcile(dropping)
	env.Consistently("the dropped resource stays", 0, env.Intact(data, uid))
	env.Merge(dropping, `metadata: {annotations: {%s: null}}`, v1.AnnotationReselected)
	env.Eventually("the dropped resource to be deleted", env.Gone(data))
}
