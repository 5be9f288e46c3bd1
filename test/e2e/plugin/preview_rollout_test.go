// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/plugin/cli"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

// partsFunction composes a Gadget for each word under the key of ConfigMap "parts" that the input's
// color names. An XR with spec.nested passes the words to a nested XR with that Composition.
func partsFunction(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, x := respond.To(req), &unstructured.Unstructured{Object: respond.Observed(req)}
	parts, isNested, _ := unstructured.NestedString(x.Object, "spec", "parts")
	if !isNested {
		respond.Require(rsp, "parts", framework.ConfigMapSelector(functions.XR(req).Namespace, "parts"))
		if found, _ := respond.Required(req, "parts"); len(found) > 0 {
			parts, _, _ = unstructured.NestedString(found[0], "data", req.GetInput().GetFields()["color"].GetStringValue())
		}
	}
	if composition, ok, _ := unstructured.NestedString(x.Object, "spec", "nested"); ok {
		respond.Desire(rsp, "inner", map[string]any{
			"apiVersion": x.GetAPIVersion(), "kind": x.GetKind(), "metadata": map[string]any{"name": "inner"},
			"spec": map[string]any{"parts": parts, "crossplane": map[string]any{"compositionRef": map[string]any{"name": composition}}},
		}, fnv1.Ready_READY_TRUE)
		return rsp, nil
	}
	for part := range strings.FieldsSeq(parts) {
		if part == "unknown" {
			respond.Fatal(rsp, "no such part")
		}
		respond.Desire(rsp, part, framework.Gadget(x.GetName()+"-"+part, map[string]any{}), fnv1.Ready_READY_TRUE)
	}
	return rsp, nil
}

func TestDiffShowsWhatPresentRevisionsLoseToASharedInput(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newPreviewEnv(t, "Armory")
	env.function.Handle(partsFunction)
	parts := func(red, blue string) *unstructured.Unstructured {
		m := env.Object(corev1.SchemeGroupVersion.WithKind("ConfigMap"), "parts")
		m.Object["data"] = map[string]any{"red": red, "blue": blue}
		return m
	}
	ungoverned := env.AddComposition(env.kind, "inner", framework.Step(env.FunctionName(env.Namespace), nil))
	t.Cleanup(func() { env.DeleteAll(env.kind) })
	ref := "crossplane: {compositionRef: {name: " + env.Namespace + "}}"
	env.apply(parts("disk role", ""), env.xr("flat", env.ParseYAML("{%s}", ref)), env.xr("outer", env.ParseYAML("{%s, nested: %s}", ref, ungoverned)))
	env.Eventually("the Gadgets", func() (bool, string) { n := len(env.list(framework.GadgetKind)); return n == 4, strconv.Itoa(n) })
	rollout := &rollouttest.Env{Env: env.Env, Policy: rollouttest.Policy(env.Env, env.Namespace, env.Namespace, "steps: [{count: 1}, {approval: Manual}]")}
	env.Create(rollout.Policy)
	t.Cleanup(func() { rollout.ForceDelete(rollout.Policy) })
	rollout.Wait(v1alpha1.ReasonRolloutComplete)

	expect := func(want string, manifests ...*unstructured.Unstructured) {
		t.Helper()
		request := proposeApply(manifests...)
		env.Eventually(fmt.Sprintf("the preview %q", want), func() (bool, string) {
			var got []string
			for _, x := range env.diff(request) {
				for _, c := range x.Changes {
					if c.Effect != "" {
						got = append(got, fmt.Sprint(c.Name, " ", c.Effect, c.Holds, c.BeforeRollout))
					}
				}
				if x.Error != "" {
					got = append(got, x.XR.Name+" fails")
				}
			}
			slices.Sort(got)
			return strings.Join(got, ", ") == want, strings.Join(got, ", ")
		})
	}
	blue := env.composition("blue")
	expect("flat-role Destroys[] true, inner-role Destroys[] true", blue, parts("disk", "disk role"))
	expect("flat-role Destroys[] true, inner-role Destroys[] true", blue, parts("disk", "disk"))
	expect("flat-role Destroys[] false, inner-role Destroys[] false", blue, parts("disk role", "disk"))
	expect("flat fails, inner fails", blue, parts("unknown", "disk role"))
	expect("", blue, parts("disk role", "disk role"))

	r := newPluginRunner(t, env.Cluster.Plane, env.Namespace)
	propose := func(input *unstructured.Unstructured) {
		r.stdin = ""
		for _, manifest := range []*unstructured.Unstructured{blue, input} {
			data, err := manifest.MarshalJSON()
			env.Must(err)
			r.stdin += string(data)
		}
	}
	propose(parts("disk", "disk role"))
	line := fmt.Sprintf("--- Gadget/inner-role (%s), by Armory/inner (%[1]s) before the rollout; destroys it", env.Namespace)
	t.Log(r.expect("diff -f -", cli.ExitDestructive, line, "2 destroyed", "add to shared inputs first"))
	r.expect("diff -f - -o markdown", cli.ExitDestructive, line, "Verdict: destructive")
	r.expect("diff -f - -o json", cli.ExitDestructive, `"beforeRollout": true`, `"removed": 2`)
	propose(parts("unknown", "disk role"))
	r.expect("diff -f -", cli.ExitFailure, "Error: before the rollout: ", "no such part")

	protection := env.Object(schema.FromAPIVersionAndKind(v1alpha1.GroupVersion.String(), "ProtectionPolicy"), env.Namespace)
	protection.SetNamespace("")
	protection.Object["spec"] = env.ParseYAML("{protect: [{namespaces: [%s], kinds: [{group: '*', kind: Gadget}], selector: {matchLabels: {crossplane.io/composite: outer}}}]}", env.Namespace)
	env.Create(protection)
	t.Cleanup(func() { env.Delete(protection) })
	expect("flat-role Destroys[] true, inner-role Destroys[Protected] true", blue, parts("disk", "disk role"))

	t.Log("During a rollout, a diff of the input previews each XR on the revision that it has.")
	env.apply(parts("disk role", "disk role cache"))
	env.Settle()
	env.apply(blue)
	env.Eventually("the first XR to move", func() (bool, string) { n := len(env.list(framework.GadgetKind)); return n == 5, strconv.Itoa(n) })
	moved, waiting := "flat-role Destroys[] false", "inner-role Destroys[Protected] false"
	if env.list(framework.GadgetKind)[0].GetName() != "flat-cache" {
		moved, waiting = waiting, moved
	}
	expect(waiting, parts("disk", "disk role cache"))
	expect(moved, parts("disk role", "disk cache"))

	t.Log("An XR that already fails does not fail the diff of the release that repairs it.")
	env.apply(parts("disk role", "unknown"))
	env.Settle()
	expect("", env.composition("red"), parts("disk role cache", "unknown"))
}
