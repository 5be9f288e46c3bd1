// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

func TestEditsThatBypassARolloutPolicyGetAWarning(t *testing.T) {
	env := scenario.NewDeclared(framework.Parallel(t))
	xrd := claimtest.XRD(env.Namespace+".example.org", "Disk")
	xrd.Spec.Versions[0].Schema.OpenAPIV3Schema.Raw = []byte(
		`{"properties": {"spec": {"properties": {"size": {"type": "string"}, "requires": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}}}`)
	kind, governed, ungoverned := xrd.GetCompositeGroupVersionKind(), env.Namespace+"-governed", env.Namespace+"-ungoverned"
	env.Create(xrd)
	(&claimtest.Env{Env: env.Env}).WaitOffered(xrd)
	const configType = "apiVersion: apiextensions.crossplane.io/v1beta1, kind: EnvironmentConfig"
	for _, name := range []string{governed, ungoverned} {
		env.Create(claimtest.Composition(name, kind, env.FunctionName("declared")))
		env.Create(&unstructured.Unstructured{Object: env.Parse("%s, metadata: {name: %s}, data: {size: small}", configType, name)})
		x := &unstructured.Unstructured{Object: env.Parse(
			"metadata: {name: %[1]s}, spec: {compositionRef: {name: %[1]s}, requires: {config: {%[2]s, name: %[1]s}}}", name, configType)}
		x.SetGroupVersionKind(kind)
		env.Create(x)
		env.WaitReady(x)
	}
	policy := &v1alpha1.RolloutPolicy{ObjectMeta: metav1.ObjectMeta{Name: env.Namespace}}
	policy.Spec.CompositionRef.Name = governed
	env.Create(policy)

	const size = "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/size"
	function, definition := "functions.pkg.crossplane.io/"+env.FunctionName("declared"), "compositeresourcedefinitions.v1.apiextensions.crossplane.io/"+xrd.Name
	for _, tc := range []struct {
		object, path, value string
		warns               bool
	}{
		{function, "/spec/package", `"example.org/function:v2"`, true},
		{function, "/spec/revisionHistoryLimit", "7", false},
		{"environmentconfig/" + governed, "/data/size", `"large"`, true},
		{"environmentconfig/" + governed, "/metadata/labels", `{"release": "2"}`, false},
		{"environmentconfig/" + ungoverned, "/data/size", `"large"`, false},
		{definition, size + "/default", `"large"`, true},
		{definition, size + "/description", `"The size."`, false},
		{definition, "/spec/defaultCompositionRevisionSelector", `{"matchLabels": {"channel": "beta"}}`, true},
		{definition, "/spec/enforcedCompositionRef", fmt.Sprintf(`{"name": %q}`, ungoverned), true},
		{definition, "/spec/enforcedCompositionRef", fmt.Sprintf(`{"name": %q}`, governed), false},
	} {
		args := []string{"patch", tc.object, "--dry-run=server", "--type=json", "-p", fmt.Sprintf(`[{"op": "add", "path": %q, "value": %s}]`, tc.path, tc.value)}
		if tc.warns {
			env.Eventually("a warning for "+tc.path, env.Prints("bypasses RolloutPolicy "+policy.Name+", and can reach 1 XR at once", args...))
		} else if output := env.Output(args...); strings.Contains(output, "bypasses") || !strings.Contains(output, "patched") {
			t.Errorf("%s of %s: %s", tc.path, tc.object, output)
		}
	}
}
