// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

// TestUninstallCheck covers the precondition of "make undeploy" and "make uninstall".
func TestUninstallCheck(t *testing.T) {
	f := usagetest.New(t)
	f.AddUsage("remaining", "of: %s, reason: remaining", usagetest.Ref(f.AddConfigMap("a")))
	f.ServeFunction("echo", usagetest.Echo)
	plane, cache := f.Cluster.Plane, t.TempDir()
	check := func(kustomization string) (string, error) {
		manifests, err := plane.Kubectl(t.Context(), "kustomize", framework.Path(kustomization))
		f.Must(err)
		cmd := exec.CommandContext(t.Context(), framework.Path("hack/check-uninstall.sh"),
			plane.KubectlPath(), "--kubeconfig="+plane.Kubeconfig(), "--cache-dir="+cache)
		cmd.Stdin = strings.NewReader(manifests)
		out, err := cmd.CombinedOutput()
		return string(out), err
	}

	out, err := check("config/crd")
	for _, want := range []string{"usage.protection.crossplane.io/remaining", "function.pkg.crossplane.io/" + f.FunctionName("echo"), "/xteams." + framework.Group} {
		if err == nil || !strings.Contains(out, want) {
			t.Errorf("got error %v and output %q, want a failure that lists %s", err, out, want)
		}
	}
	// Deleting manifests without CRDs does not delete those objects.
	if out, err := check("config/rbac"); err != nil {
		t.Errorf("the check failed without CRDs: %v: %s", err, out)
	}
}
