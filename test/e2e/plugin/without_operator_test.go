// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package plugin

import (
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
)

func TestCommandsWithoutOperator(t *testing.T) {
	t.Parallel()
	plane := framework.StartControlPlane(t, controlplane.Config{})
	apply := func(file string) {
		// The XR cannot be created until its CRD is established.
		framework.Eventually(t, file+" to be applied", framework.Succeeds(func() error {
			_, err := plane.Kubectl(t.Context(), "apply", "--validate=false", "-f", file)
			return err
		}))
	}
	expectMessage := func(message string) {
		r := newPluginRunner(t, plane, "default")
		r.expect("trace loop/outer", 0, "└─ ConfigMap/settings", "Error: cycle", "Warning: required resources are not shown", message)
		r.expect("dependents cm/settings", 1, message)
		r.expect("diff --delete cm/settings", 1, "found no Deployment of Crossplane or Crosswatch")
	}
	apply("testdata/without-operator.yaml")
	expectMessage("query API is not installed")
	apply(framework.Path("config/components/query-api/api_service.yaml"))
	expectMessage("operator is unreachable")
}
