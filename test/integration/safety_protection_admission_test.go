// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// All requests are dry runs, because a stored policy would apply to the other tests.
func TestProtectionPolicyAdmission(t *testing.T) {
	label.Mark(t, label.Safety)
	env := scenario.Declared{Env: framework.Parallel(t)}
	create := func(spec string) []string {
		file := filepath.Join(t.TempDir(), "policy.yaml")
		policy := "apiVersion: crosswatch.io/v1alpha1\nkind: ProtectionPolicy\nmetadata: {name: admission}\nspec: {" + spec + "}"
		env.Must(os.WriteFile(file, []byte(policy), 0o600))
		return []string{"create", "--dry-run=server", "-f", file}
	}
	sample := []string{"create", "--dry-run=server", "-f", framework.Path("config/samples/crosswatch_v1alpha1_protectionpolicy.yaml")}
	env.Eventually("a warning", env.Prints("Warning: spec.exempt is a standing consent", sample...))
	env.Eventually("a valid sample", env.Prints("platform created", sample...))
	env.Eventually("a warning", env.Prints(`Warning: the API server does not serve kind "Secrte"`, create(`protect: [{kinds: [{group: "", kind: Secrte}]}]`)...))

	output := env.Output(create(`protect: [{kinds: [{group: "", kind: Secret}, {group: "*.example.org", kind: Disk}]}]`)...)
	if strings.Contains(output, "Warning") || !strings.Contains(output, "admission created") {
		t.Errorf("got %q, want no warning or error", output)
	}

	// Kubernetes 1.38 words the violations of a minimum size differently.
	for _, tc := range []struct{ spec, want string }{
		{`protect: [{kinds: [{group: apps, kind: deployment}]}]`, `write "kind: Deployment"`},
		{``, "must have a rule in protect or exempt"},
		{`exempt: [{}]`, "have at least 1 "},
		{`exempt: [{kinds: []}]`, "have at least 1 item"},
		{`exempt: [{namespaces: []}]`, "have at least 1 item"},
		{`exempt: [{namespaces: [""]}]`, "spec.exempt[0].namespaces[0]: "},
		{`exempt: [{resourceName: ""}]`, "spec.exempt[0].resourceName: "},
		{`exempt: [{selector: {matchLabels: {}}}]`, "must have a label or an expression"},
		{`exempt: [{managedResources: false}]`, "must be true or omitted"},
		{`protect: [{kinds: [{kind: Disk}]}]`, "spec.protect[0].kinds[0].group: Required value"},
		{`protect: [{kinds: [{group: example.org/v1, kind: Disk}]}]`, "spec.protect[0].kinds[0].group: Invalid value"},
		{`protect: [{selector: {matchExpressions: [{key: a, operator: Is}]}}]`, "not a valid selector operator"},
	} {
		env.Eventually("the rejection of {"+tc.spec+"}", func() (bool, string) {
			output, err := env.Cluster.Plane.KubectlCombinedOutput(t.Context(), create(tc.spec)...)
			return err != nil && strings.Contains(output, tc.want), output
		})
	}
}
