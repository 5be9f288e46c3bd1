// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"crypto/rand"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

func TestUpdateLoopIsThrottledUntilItEnds(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env, _ := scenario.NewApp(t, "writer", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp := respond.To(req)
			spec, _ := respond.Observed(req)["spec"].(map[string]any)
			respond.Desire(rsp, "written", map[string]any{
				"apiVersion": "v1", "kind": "ConfigMap",
				"metadata": map[string]any{"name": functions.XR(req).Name},
				"data":     map[string]any{"value": spec["value"]},
			}, fnv1.Ready_READY_TRUE)
			return rsp, nil
		})
		xr := env.CreateXR(framework.AppKind, "xr", map[string]any{"value": "ours"})
		other := env.CreateXR(framework.AppKind, "other", map[string]any{"value": "ours"})
		env.WaitReady(xr, other)
		revert := func(name string) {
			written := env.ConfigMap(name, nil, nil)
			env.MergePatch(written, `{"data":{"value":"theirs"}}`)
			env.Eventually("the value to be written back", env.HasField(written, "ours", "data", "value"))
		}
		for i := 0; env.Condition(xr, "Responsive")["status"] != "False"; i++ {
			if i == 60 {
				t.Fatalf("the circuit is closed after %d reverts", i)
			}
			revert("xr")
		}

		t.Log("The throttled XR still follows drift and edits, and no other XR is throttled")
		revert("xr")
		revert("other")
		if c := env.Condition(other, "Responsive"); c["status"] != "True" {
			t.Errorf("the other XR has the condition %v", c)
		}
		env.MergePatch(xr, `{"spec":{"value":"edited"}}`)
		env.Eventually("the edit", env.HasField(env.ConfigMap("xr", nil, nil), "edited", "data", "value"))
		if c := env.Condition(xr, "Responsive"); c["status"] != "False" {
			t.Errorf("the changes waited for the circuit to close: %v", c)
		}

		env.WaitCondition(xr, "Responsive", "True", "WatchCircuitClosed")
	})
}

func TestOnlyTheEventsOfLoopingObjectsWait(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env, server := scenario.NewApp(t, "writer", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp, err := framework.ReaderFunction(req)
			respond.Desire(rsp, "first", framework.Gadget("first", map[string]any{"color": rand.Text()}), fnv1.Ready_READY_TRUE)
			respond.Desire(rsp, "second", framework.Gadget("second", map[string]any{"color": rand.Text()}), fnv1.Ready_READY_TRUE)
			return rsp, err
		})
		settings := env.ConfigMap("settings", nil, map[string]string{"value": "initial"})
		env.Create(settings)
		xr := env.CreateXR(framework.AppKind, "xr", map[string]any{"settings": "settings"})
		env.WaitCondition(xr, "Responsive", "False", "WatchCircuitOpen")

		calls := server.TotalCalls()
		lastCall := time.Now()
		env.Eventually("both loops to slow down", func() (bool, string) {
			if server.TotalCalls() != calls {
				calls = server.TotalCalls()
				lastCall = time.Now()
			}
			return time.Since(lastCall) > 10*time.Second, "the function is still called often"
		})

		for _, value := range []string{"a", "b", "c"} {
			changed := time.Now()
			env.MergePatch(settings, `{"data":{"value":%q}}`, value)
			env.Eventually("the required value", env.HasField(xr, value, "status", "value"))
			if took := time.Since(changed); framework.IsSimulated() && took > time.Second/2 {
				t.Errorf("the value %q waited for %s of simulated time", value, took)
			}
		}
		env.WaitCondition(xr, "Responsive", "False", "WatchCircuitOpen")
	})
}

func TestRandomOutputIsNotBlamedOnAnotherWriter(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env, _ := scenario.NewApp(t, "random", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp := respond.To(req)
			if spec, _ := respond.Observed(req)["spec"].(map[string]any); spec["in"] == "status" {
				respond.Status(rsp, map[string]any{"value": rand.Text()})
			} else {
				respond.Desire(rsp, "random", framework.Gadget("random", map[string]any{"color": rand.Text()}), fnv1.Ready_READY_TRUE)
			}
			return rsp, nil
		})
		for _, in := range []string{"resource", "status"} {
			message := env.WaitCondition(env.CreateXR(framework.AppKind, in, map[string]any{"in": in}), "Responsive", "False", "WatchCircuitOpen")
			if !strings.Contains(message, "changes on every call") || strings.Contains(message, "field manager") {
				t.Errorf("random value in the %s: got message %q", in, message)
			}
		}
	})
}

func TestNewRevisionEnqueuesOnlyTheXRsOfItsComposition(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env, server := scenario.NewApp(t, "input", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp := respond.To(req)
			respond.TTL(rsp, 0) // call the function in every reconcile
			respond.Ready(rsp, fnv1.Ready_READY_TRUE)
			respond.Status(rsp, map[string]any{"value": req.GetInput().GetFields()["value"].GetStringValue()})
			return rsp, nil
		})
		edited := &v1.Composition{}
		edited.Name = env.AddComposition(framework.AppKind, "edited", framework.Step("input", nil))
		xr := env.CreateXR(framework.AppKind, "xr", framework.ComposedBy(edited.Name))
		other := env.CreateXR(framework.AppKind, "other", nil)
		env.WaitReady(xr, other)
		env.Settle()
		server.Reset()

		framework.Update(env, edited, func(c *v1.Composition) {
			c.Spec.Pipeline[0].Input = framework.Step("input", map[string]any{"value": "new"}).Input
		})
		env.Eventually("the new revision's effect", env.HasField(xr, "new", "status", "value"))
		env.Settle()
		if calls := server.Calls(client.ObjectKeyFromObject(other)); calls != 0 {
			t.Errorf("the function was called %d times for the XR of another Composition", calls)
		}
	})
}
