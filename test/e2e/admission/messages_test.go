// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package admission

import (
	"context"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

var update = flag.Bool("update", false, "update the golden files in testdata")

// serverWordings rewrite the parts of the API server's own errors that differ between its versions.
var serverWordings = []struct {
	pattern     *regexp.Regexp
	replacement string
}{
	// For a CEL rule, Kubernetes 1.34 prints the value's type, and 1.37 the value or nothing.
	{regexp.MustCompile(`^(The \w+ "\S+" is invalid: \S+: Invalid value: )"[^"]*": `), "$1"},
	// Kubernetes 1.30 prints a CEL rule as a Go value, and 1.34 as JSON. 1.38 names no container.
	{regexp.MustCompile(`(\.rule: Invalid value: ).*?: (compilation failed)`), "$1$2"},
	{regexp.MustCompile(` \(in container ''\)`), ""},
	// This is the wording before Kubernetes 1.38.
	{regexp.MustCompile(`Invalid value: \S+ in body should be at least 1 chars long`), "Too short: must be at least 1 character"},
}

// Each manifest in testdata is applied as a dry run, and kubectl's output is compared with the .txt
// file of the same name. --validate=false saves kubectl from parsing OpenAPI documents, and
// server-side apply rejects unknown fields anyway.
func TestValidationMessages(t *testing.T) {
	createUnownedCRD(t)
	op := startOperator(t)
	op.waitForWebhooks()
	framework.Eventually(t, "the test XRD to be established", func() (bool, string) {
		out, err := cluster.Plane.Kubectl(t.Context(), "get", "apps", "-A")
		return err == nil, out
	})
	manifests, err := filepath.Glob("testdata/*/*.yaml")
	framework.Must(t, err)
	for _, manifest := range manifests {
		t.Run(strings.TrimSuffix(strings.TrimPrefix(manifest, "testdata/"), ".yaml"), func(t *testing.T) {
			expectGolden(t, strings.TrimSuffix(manifest, ".yaml")+".txt", func() string {
				output, _ := cluster.Plane.KubectlCombinedOutput(t.Context(), "apply", "--server-side", "--dry-run=server", "--validate=false", "-f", manifest)
				for _, w := range serverWordings {
					output = w.pattern.ReplaceAllString(output, w.replacement)
				}
				return output
			})
		})
	}
}

const (
	// maxAttempts limits the retries of requests that may have timed out on a busy machine.
	maxAttempts = 10
	// minWebhookTimeout is the earliest time at which the API server may fail open.
	minWebhookTimeout = time.Second
)

// expectGolden compares the output of try with a golden file. It retries a mismatch only if the
// webhook may have timed out.
func expectGolden(t *testing.T, file string, try func() string) {
	t.Helper()
	start := time.Now()
	got := try()
	if *update {
		framework.Must(t, os.WriteFile(file, []byte(got), 0o600))
	}
	want, err := os.ReadFile(file)
	framework.Must(t, err)
	for left := maxAttempts - 1; left > 0 && got != string(want) && time.Since(start) >= minWebhookTimeout; left-- {
		start = time.Now()
		got = try()
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", file, diff)
	}
}

// createUnownedCRD creates a CRD that no XRD controls.
func createUnownedCRD(t *testing.T) {
	t.Helper()
	crd := &unstructured.Unstructured{}
	framework.Must(t, yaml.Unmarshal([]byte(`
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: carts.shop.example.org
spec:
  group: shop.example.org
  scope: Namespaced
  names: {kind: Cart, listKind: CartList, plural: carts, singular: cart, shortNames: [ct]}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
`), &crd.Object))
	framework.Must(t, cluster.Admin.Create(t.Context(), crd))
	t.Cleanup(func() {
		framework.Must(t, cluster.Admin.Delete(context.WithoutCancel(t.Context()), crd))
	})
}
