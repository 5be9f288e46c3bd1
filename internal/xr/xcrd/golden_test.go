// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xcrd

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

var update = flag.Bool("update", false, "rewrite the golden files in testdata")

// The golden files include the hash annotation. A change to it updates every CRD on upgrade.
func TestForCompositeGolden(t *testing.T) {
	for _, scope := range []v1.Scope{v1.ScopeNamespaced, v1.ScopeCluster, v1.ScopeLegacyCluster} {
		t.Run(string(scope), func(t *testing.T) {
			crd, err := ApplyConfiguration(mustRender(t, roomXRD(scope)))
			if err != nil {
				t.Fatal(err)
			}
			got, err := yaml.Marshal(crd.Object)
			if err != nil {
				t.Fatal(err)
			}
			path := filepath.Join("testdata", strings.ToLower(string(scope))+".golden")
			if *update {
				if err := os.WriteFile(path, got, 0o600); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(string(want), string(got)); diff != "" {
				t.Errorf("%s differs; run with -update to accept (-want +got):\n%s", path, diff)
			}
		})
	}
}
