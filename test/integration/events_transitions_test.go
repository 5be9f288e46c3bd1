// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

func TestEventsAreRecordedOnlyOnTransitions(t *testing.T) {
	env := framework.Parallel(t)
	server := env.ServeFunction("picky", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := readWithoutTTL(req)
		if found, _ := respond.Required(req, "settings"); framework.Value(found) == "odd" {
			respond.Warning(rsp, "odd settings")
		}
		return rsp, err
	})
	env.CreateComposition(framework.AppKind, framework.Step("picky", nil))
	cm := env.ConfigMap("settings", nil, map[string]string{"value": "good"})
	env.Create(cm)
	env.Settle()
	spec := map[string]any{"settings": "settings"}
	xr := env.CreateXR(framework.AppKind, "xr", spec)
	env.WaitReady(xr)
	env.Settle()

	// Earlier events may still be in flight, but they have the time at which they were recorded.
	since := time.Now()
	hasEvents := func() (bool, string) {
		var got []string
		for _, e := range env.Events() {
			if e.Regarding.UID == xr.GetUID() && e.EventTime.After(since) {
				got = append(got, fmt.Sprintf("%s %s: %s", e.Type, e.Reason, e.Note))
			}
		}
		return slices.Equal(got, []string{`Warning ComposeResources: Pipeline step "picky": odd settings`}), strings.Join(got, "\n")
	}
	framework.Update(env, cm, func(c *corev1.ConfigMap) { c.Data["value"] = "odd" })
	env.Eventually("the events of the transition", hasEvents)
	env.Settle()

	// This update changes the request but not the response.
	calls := server.TotalCalls()
	framework.Update(env, cm, func(c *corev1.ConfigMap) { c.Labels = map[string]string{"seen": "yes"} })
	env.Eventually("another call", func() (bool, string) { n := server.TotalCalls(); return n > calls, strconv.Itoa(n) })
	env.Settle()
	marker := env.CreateXR(framework.AppKind, "marker", spec)
	env.Eventually("a later event", func() (bool, string) { return len(env.EventsFor(marker)) > 0, "none" })
	if ok, got := hasEvents(); !ok {
		t.Errorf("a reconcile without a transition recorded an event:\n%s", got)
	}
}
