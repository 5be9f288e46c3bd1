// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package hack

import (
	"encoding/json"
	"os"
	"os/exec"
	"testing"
)

// TestControlPlaneSharesModuleVersions protects the duration of a first build. If one low-level
// module such as golang.org/x/sys differs, Go compiles the Kubernetes libraries twice.
func TestControlPlaneSharesModuleVersions(t *testing.T) {
	operator := moduleVersions(t, "../go.mod")
	for module, got := range moduleVersions(t, "controlplane/go.mod") {
		if want, ok := operator[module]; ok && got != want {
			t.Errorf("%s is %s in the control plane and %s in the operator: run hack/controlplane/sync.sh", module, got, want)
		}
	}
}

// moduleVersions returns the version of each required module, followed by that of its replacement
// if they differ. Both affect the build cache key.
func moduleVersions(t *testing.T, path string) map[string]string {
	t.Helper()
	// go test invalidates a cached result only for files that the test process itself accesses.
	if _, err := os.Stat(path); err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), "go", "mod", "edit", "-json", path).Output()
	if err != nil {
		t.Fatalf("cannot read %s: %v", path, err)
	}
	type module struct{ Path, Version string }
	var file struct {
		Require []module
		Replace []struct{ Old, New module }
	}
	if err := json.Unmarshal(out, &file); err != nil || len(file.Require) == 0 {
		t.Fatalf("cannot find the requirements of %s: %v", path, err)
	}
	versions := map[string]string{}
	for _, m := range file.Require {
		versions[m.Path] = m.Version
	}
	for _, r := range file.Replace {
		if version, ok := versions[r.Old.Path]; ok && version != r.New.Version {
			versions[r.Old.Path] += " => " + r.New.Version
		}
	}
	return versions
}
