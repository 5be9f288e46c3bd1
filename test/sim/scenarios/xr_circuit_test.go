// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// The XR has several resources, so that its budget for other writes exceeds 60.
func TestRevertsOpenTheCircuitAndOtherChangesDoNot(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env, _ := scenario.NewApp(t, "writer", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp := respond.To(req)
			for _, name := range []string{"contested", "b", "c", "d"} {
				respond.Desire(rsp, name, map[string]any{
					"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": name}, "data": map[string]any{"owned": "ours"},
				}, fnv1.Ready_READY_TRUE)
			}
			if observed, ok := respond.ObservedComposed(req, "contested"); ok {
				respond.Status(rsp, map[string]any{"value": framework.Value([]map[string]any{observed})})
			}
			return rsp, nil
		})
		xr, contested := env.CreateXR(framework.AppKind, "xr", nil), env.ConfigMap("contested", nil, nil)
		env.WaitReady(xr)

		t.Log("Another controller reports progress in a field of its own, which the XR copies to its status")
		for i := range 30 {
			env.MergePatch(contested, `{"data":{"value":"%d"}}`, i)
			env.Eventually("the XR's status", env.HasField(xr, strconv.Itoa(i), "status", "value"))
		}
		if c := env.Condition(xr, "Responsive"); c["status"] != "True" {
			t.Fatalf("changes to another controller's field throttled the XR: %v", c)
		}

		t.Log("Another controller reverts the XR's field")
		isOpen := func() bool { return env.Condition(xr, "Responsive")["status"] == "False" }
		for i := 0; !isOpen(); i++ {
			if i == 60 {
				t.Fatalf("the circuit is closed after %d reverts", i)
			}
			env.MergePatch(contested, `{"data":{"owned":"theirs"}}`)
			env.Eventually("the field to be written back", func() (bool, string) {
				value := env.Field(contested, "data", "owned")
				return value == "ours", fmt.Sprint(value)
			})
		}
		if message := env.WaitCondition(xr, "Responsive", "False", "WatchCircuitOpen"); !strings.Contains(message, "/contested is in an update loop") {
			t.Errorf("the message does not name the object: %q", message)
		}
	})
}
