// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package install

import (
	"strings"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

const keepNamespace = "crosswatch-keep-namespace"

// No operator runs on the shared cluster, as when Crossplane keeps it from starting.
func TestManifestsKeepTheNamespaceWithoutAnOperator(t *testing.T) {
	label.Mark(t, label.Safety)
	isDenied := func(namespace string) bool {
		_, err := plane.Kubectl(t.Context(), "delete", "namespace", namespace, "--dry-run=server")
		if err != nil && !strings.Contains(err.Error(), "crosswatch.io/keep=false") {
			t.Fatal(err)
		}
		return err != nil
	}
	kubectl(t, "create", "namespace", "unrelated")
	if !isDenied(namespace) || isDenied("unrelated") {
		t.Errorf("want only the deletion of %s to be denied", namespace)
	}
	kubectl(t, "label", "namespace", namespace, "--overwrite", "crosswatch.io/keep=false")
	defer kubectl(t, "label", "namespace", namespace, "--overwrite", "crosswatch.io/keep=true")
	if isDenied(namespace) {
		t.Error("the label does not allow the deletion")
	}
}
