// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/conformance"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/scripted"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func TestConformance(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	env.Must(env.Cluster.Plane.ApplyKustomize(t.Context(), framework.Path("test/framework/conformance/access")))
	env.WaitAllowed("create", "", "namespaces")
	env.ServeFunction("scripted", scripted.Handle)
	suite, err := conformance.New(env.Cluster.AdminConfig(), conformance.Options{Function: env.FunctionName("scripted"), Timeout: framework.Timeout})
	env.Must(err)
	cases, err := suite.Prepare(t.Context())
	env.Must(err)
	for _, one := range cases {
		env.ExpectForbidden(one.ID + "s") // An XRD's roles lapse when a case recreates it.
		t.Run(one.Name, func(t *testing.T) {
			t.Parallel()
			if err := suite.Run(t.Context(), one); err != nil {
				t.Errorf("contract: %s\n%v", one.Contract, err)
			}
		})
	}
}
