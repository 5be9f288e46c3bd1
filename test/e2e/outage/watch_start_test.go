// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package outage

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
)

var definitions = schema.GroupVersionKind{
	Group: v1.GroupVersion.Group, Version: v1.GroupVersion.Version, Kind: v1.KindCompositeResourceDefinition,
}

// If a new controller's XR watch fails, Established and Watching must not be True until it
// recovers.
func TestFailedXRWatchIsRetried(t *testing.T) {
	env := newEnv(t, "Latecomer", mirror)
	fails := cluster.proxy.Inject(faults.Fault{Status: http.StatusInternalServerError, On: faults.Resource(framework.Group, "latecomers")})
	t.Cleanup(fails.Heal)
	env.define()
	env.Eventually("the watch to fail", func() (bool, string) { return fails.Hits() > 0, "no requests" })
	env.Consistently("the XRs are not reported as watched", time.Second, func() (bool, string) {
		established, watching := env.condition(definitions, env.name, "Established"), env.condition(statuses, env.name, "Watching")
		return established["status"] != "True" && watching["status"] != "True", fmt.Sprint(established, watching)
	})
	fails.Heal()

	xr := env.Object(env.kind, "xr")
	xr.Object["spec"] = map[string]any{"settings": "missing", "color": "red"}
	env.createFirstXR(xr)
	env.Eventually("the XR to be composed", func() (bool, string) {
		value := fieldOf(env.list(env.kind)["xr"], "status", "value")
		return value == "none", value
	})
	env.waitCondition(definitions, env.name, "Established", "True")
	env.waitCondition(statuses, env.name, "Watching", "True")
}
