// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestPreviewOfXRDChanges(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newPreviewEnv(t, "RedefinedFleet")
	env.WaitReady(env.CreateXR(env.kind, "a", map[string]any{"flagship": "large"}), env.CreateXR(env.kind, "b", nil))
	stored := framework.XRD(env.kind.Kind, v1.ScopeNamespaced, framework.OpenSchema)
	xrd := func(property, allowed string) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: env.ParseYAML(`
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata: {name: %s, annotations: {%s: %q}}
spec:
  versions:
  - {name: v1, served: true, referenceable: true, schema: {openAPIV3Schema: {properties: {
      spec: {properties: {%s}}, status: {properties: {value: {type: string}}}}}}}`, stored.Name, v1.AnnotationAllowErasure, allowed, property)}
	}
	expectWarning := func(manifest *unstructured.Unstructured, want string) {
		t.Helper()
		result, err := env.tryDiff(t.Context(), proposeApply(manifest))
		if env.Must(err); !strings.Contains(strings.Join(result.Warnings, "\n"), want) {
			t.Errorf("got the warnings %q, want %q", result.Warnings, want)
		}
	}

	const misspelled = "flagsihp: {type: string}"
	env.expectInvalid(proposeApply(xrd(misspelled, "")), "would erase spec.flagship from 1 XR")
	allowed := xrd(misspelled, "spec.flagship")
	env.expect(proposeApply(allowed), "removed flagship", "")
	expectWarning(allowed, "erases spec.flagship from 1 XR")

	defaulted := xrd("flagship: {type: string, default: small}", "")
	env.expect(proposeApply(defaulted), "", "added flagship")
	env.expect(proposeApply(defaulted, env.composition("teal")), "modified flagship", "added flagship")
	expectWarning(defaulted, `default of spec.flagship from none to "small"`)

	// The XRs may not have been written since the field was added.
	withTier := func(tier string) *unstructured.Unstructured {
		return xrd("flagship: {type: string}, tier: {type: string, default: "+tier+"}", "")
	}
	env.Must(env.Client.Patch(t.Context(), withTier("basic"), client.Merge))
	env.Eventually("the doubt about the default", func() (bool, string) {
		result, err := env.tryDiff(t.Context(), proposeApply(withTier("premium")))
		env.Must(err)
		problems := fmt.Sprint(result.Incomplete)
		return strings.Contains(problems, "have stored a former default"), problems
	})
}
