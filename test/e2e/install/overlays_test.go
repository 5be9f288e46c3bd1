// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package install

import (
	"bytes"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const (
	typesModule     = "../../../hack/tools/thirdparty"
	monitoringTypes = "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	toolsModfile    = "../../../hack/tools/go.mod"
)

// The cert-manager CRDs are installed only here, because config/default must not need them.
func TestCertManagerIsAccepted(t *testing.T) {
	crds := filepath.Join(t.TempDir(), "crds")
	generateCRDs(t, "github.com/cert-manager/cert-manager/pkg/apis/certmanager/v1", crds)
	files := []string{"-f", filepath.Join(crds, "cert-manager.io_certificates.yaml"), "-f", filepath.Join(crds, "cert-manager.io_issuers.yaml")}
	kubectl(t, append(files, "apply", "--server-side")...)
	kubectl(t, append(files, "wait", "--for=condition=Established", "--timeout=2m")...)

	kubectl(t, append(strict, "apply", "--dry-run=server", "-k", configDir+"/overlays/cert-manager")...)
}

// The Prometheus operator's CRDs are installed only here, because config/default must not need
// them.
func TestPrometheusIsAccepted(t *testing.T) {
	crds := filepath.Join(t.TempDir(), "crds")
	generateCRDs(t, monitoringTypes, crds)
	files := []string{
		"-f", filepath.Join(crds, "monitoring.coreos.com_servicemonitors.yaml"),
		"-f", filepath.Join(crds, "monitoring.coreos.com_prometheusrules.yaml"),
	}
	kubectl(t, append(files, "apply", "--server-side")...)
	kubectl(t, append(files, "wait", "--for=condition=Established", "--timeout=2m")...)

	kubectl(t, append(strict, "apply", "--dry-run=server", "-k", configDir+"/prometheus")...)
}

// generateCRDs generates CRDs from Go types in a dependency of typesModule.
func generateCRDs(t *testing.T, types, dir string) {
	t.Helper()
	generator := strings.TrimSpace(run(t, ".", "go", "tool", "-modfile="+toolsModfile, "-n", "controller-gen"))
	run(t, typesModule, generator, "crd", "paths="+types, "output:crd:dir="+dir)
}

func run(t *testing.T, dir, command string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), command, args...)
	cmd.Dir = dir
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		t.Fatalf("%s: %v: %s", cmd, err, stderr.Bytes())
	}
	return stdout.String()
}

// The overlays are applied as dry runs on top of config/default.
func TestOverlaysAreAccepted(t *testing.T) {
	for _, dir := range []string{"overlays/dev", "overlays/ha", "overlays/quickstart"} {
		t.Run(dir, func(t *testing.T) {
			kubectl(t, append(strict, "apply", "--dry-run=server", "-k", filepath.Join(configDir, dir))...)
		})
	}
}
