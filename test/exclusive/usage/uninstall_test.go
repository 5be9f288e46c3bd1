// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package usage

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

// TestUninstallCheck covers the precondition of "make undeploy" and "make uninstall".
func TestUninstallCheck(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.usage("remaining", "of: %s, reason: remaining", ref(f.configMap("a")))
	plane := f.Cluster.Plane
	check := func(kustomization string) (string, error) {
		manifests, err := plane.Kubectl(t.Context(), "kustomize", framework.Path(kustomization))
		f.Must(err)
		cmd := exec.CommandContext(t.Context(), framework.Path("hack/check-uninstall.sh"),
			plane.KubectlPath(), "--kubeconfig="+plane.Kubeconfig(), "--cache-dir="+t.TempDir())
		cmd.Stdin = strings.NewReader(manifests)
		out, err := cmd.CombinedOutput()
		return string(out), err
	}

	out, err := check("config/crd")
	for _, want := range []string{"usage.protection.crossplane.io/remaining", "function.pkg.crossplane.io/echo", "/xshops.platform.example.org"} {
		if err == nil || !strings.Contains(out, want) {
			t.Errorf("got error %v and output %q, want a failure that lists %s", err, out, want)
		}
	}
	// Beside Crossplane, the same objects are Crossplane's and are not deleted.
	if out, err := check("config/overlays/beside-crossplane"); err != nil {
		t.Errorf("the check failed beside Crossplane: %v: %s", err, out)
	}
}
