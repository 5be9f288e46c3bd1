// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenario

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

// Declared has a Composition with composeDeclared for Apps and for XTeams.
type Declared struct {
	*framework.Env

	placeholders *strings.Replacer
}

// NewDeclared serves the function and creates the Compositions.
func NewDeclared(env *framework.Env) Declared {
	env.T.Helper()
	env.ServeFunction("declared", composeDeclared)
	step := framework.Step("declared", nil)
	return Declared{env, strings.NewReplacer(
		"$NS", env.Namespace,
		"$GROUP", framework.Group,
		"$APP", fmt.Sprintf("crossplane: {compositionRef: {name: %s}}", env.AddComposition(framework.AppKind, "app", step)),
		"$TEAM", fmt.Sprintf("compositionRef: {name: %s}", env.AddComposition(framework.XTeamKind, "team", step)),
	)}
}

// Parse decodes the entries of a YAML flow mapping. $NS is the namespace, $GROUP is the API group
// of the XRs, and $APP and $TEAM are the spec fields that select the Compositions.
func (env Declared) Parse(format string, args ...any) (content map[string]any) {
	env.T.Helper()
	env.Must(yaml.Unmarshal([]byte("{"+env.placeholders.Replace(fmt.Sprintf(format, args...))+"}"), &content))
	return content
}

// Empty returns an empty object. An XTeam's name is prefixed with the namespace.
func (env Declared) Empty(kind schema.GroupVersionKind, name string) *unstructured.Unstructured {
	obj := env.Object(kind, name)
	if kind == framework.XTeamKind {
		obj.SetNamespace("")
		obj.SetName(env.Namespace + "-" + name)
	}
	return obj
}

// Declare creates an object whose spec has the entries.
func (env Declared) Declare(kind schema.GroupVersionKind, name, format string, args ...any) *unstructured.Unstructured {
	env.T.Helper()
	obj := env.Empty(kind, name)
	maps.Copy(obj.Object, env.Parse("spec: {"+format+"}", args...))
	env.Create(obj)
	return obj
}

// Edit applies a merge patch with the entries.
func (env Declared) Edit(obj *unstructured.Unstructured, format string, args ...any) {
	env.T.Helper()
	patch, err := (&unstructured.Unstructured{Object: env.Parse(format, args...)}).MarshalJSON()
	env.Must(err)
	env.MergePatch(obj, "%s", patch)
}

// Expect fails the test unless the check passes now.
func (env Declared) Expect(check framework.Check) {
	env.T.Helper()
	if ok, observed := check(); !ok {
		env.T.Error(observed)
	}
}

// Lacks is a check that the object does not have the condition.
func (env Declared) Lacks(obj *unstructured.Unstructured, condition string) framework.Check {
	return func() (bool, string) {
		c := env.Condition(obj, condition)
		return len(c) == 0, fmt.Sprint(c)
	}
}

// Output returns the warnings and errors of kubectl.
func (env Declared) Output(args ...string) string {
	output, _ := env.Cluster.Plane.KubectlCombinedOutput(env.T.Context(), args...)
	return output
}

// Prints is a check that the output of kubectl contains the text.
func (env Declared) Prints(text string, args ...string) framework.Check {
	return func() (bool, string) {
		output := env.Output(args...)
		return strings.Contains(output, text), fmt.Sprintf("got %q, want %q", output, text)
	}
}
