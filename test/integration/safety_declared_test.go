// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"maps"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// composeDeclared composes the objects in the map spec.resources, and requires those in the map
// spec.requires, whose values have an apiVersion, a kind, a namespace and a name.
func composeDeclared(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, xr := respond.To(req), respond.Observed(req)
	resources, _, _ := unstructured.NestedMap(xr, "spec", "resources")
	for key, resource := range resources {
		respond.Desire(rsp, key, resource.(map[string]any), fnv1.Ready_READY_TRUE)
	}
	requires, _, _ := unstructured.NestedMap(xr, "spec", "requires")
	for key := range requires {
		ref, _, _ := unstructured.NestedStringMap(requires, key)
		respond.Require(rsp, key, respond.Selector{APIVersion: ref["apiVersion"], Kind: ref["kind"], Namespace: ref["namespace"], Name: ref["name"]})
	}
	return rsp, nil
}

// declaredEnv has a Composition with composeDeclared for Apps and for XTeams.
type declaredEnv struct {
	safetyEnv

	placeholders *strings.Replacer
}

func newDeclaredEnv(env safetyEnv) declaredEnv {
	env.T.Helper()
	step := framework.Step(env.serve("declared", composeDeclared), nil)
	return declaredEnv{env, strings.NewReplacer(
		"$NS", env.Namespace,
		"$GROUP", framework.Group,
		"$APP", fmt.Sprintf("crossplane: {compositionRef: {name: %s}}", env.AddComposition(framework.AppKind, "app", step)),
		"$TEAM", fmt.Sprintf("compositionRef: {name: %s}", env.AddComposition(framework.XTeamKind, "team", step)),
	)}
}

// parse decodes the entries of a YAML flow mapping. $NS is the namespace, $GROUP is the API group
// of the XRs, and $APP and $TEAM are the spec fields that select the Compositions.
func (env declaredEnv) parse(format string, args ...any) (content map[string]any) {
	env.T.Helper()
	env.Must(yaml.Unmarshal([]byte("{"+env.placeholders.Replace(fmt.Sprintf(format, args...))+"}"), &content))
	return content
}

// object returns an empty object. An XTeam's name is prefixed with the namespace.
func (env declaredEnv) object(kind schema.GroupVersionKind, name string) *unstructured.Unstructured {
	obj := env.Object(kind, name)
	if kind == framework.XTeamKind {
		obj.SetNamespace("")
		obj.SetName(env.Namespace + "-" + name)
	}
	return obj
}

// declare creates an object whose spec has the entries.
func (env declaredEnv) declare(kind schema.GroupVersionKind, name, format string, args ...any) *unstructured.Unstructured {
	env.T.Helper()
	obj := env.object(kind, name)
	maps.Copy(obj.Object, env.parse("spec: {"+format+"}", args...))
	env.Create(obj)
	return obj
}

// edit applies a merge patch with the entries.
func (env declaredEnv) edit(obj *unstructured.Unstructured, format string, args ...any) {
	env.T.Helper()
	patch, err := (&unstructured.Unstructured{Object: env.parse(format, args...)}).MarshalJSON()
	env.Must(err)
	env.MergePatch(obj, "%s", patch)
}

// expect fails the test unless the check passes now.
func (env declaredEnv) expect(check framework.Check) {
	env.T.Helper()
	if ok, observed := check(); !ok {
		env.T.Error(observed)
	}
}

// lacks is a check that the object does not have the condition.
func (env declaredEnv) lacks(obj *unstructured.Unstructured, condition string) framework.Check {
	return func() (bool, string) {
		c := env.Condition(obj, condition)
		return len(c) == 0, fmt.Sprint(c)
	}
}

// output returns the warnings and errors of kubectl.
func (env declaredEnv) output(args ...string) string {
	output, _ := env.Cluster.Plane.KubectlCombinedOutput(env.T.Context(), args...)
	return output
}

// prints is a check that the output of kubectl contains the text.
func (env declaredEnv) prints(text string, args ...string) framework.Check {
	return func() (bool, string) {
		output := env.output(args...)
		return strings.Contains(output, text), fmt.Sprintf("got %q, want %q", output, text)
	}
}
