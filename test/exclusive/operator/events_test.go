// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package operator

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

func (env *testEnv) expectEvents(xr *unstructured.Unstructured, want ...string) {
	env.T.Helper()
	slices.Sort(want)
	env.Eventually("the events of "+xr.GetName(), func() (bool, string) {
		got := env.EventsFor(xr)
		return slices.Equal(got, want), strings.Join(got, "\n")
	})
}

func TestEventsAreRecordedOnlyOnTransitions(t *testing.T) {
	env, kind, server := newEnvWithFunction(t, "picky", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := framework.ReaderFunction(req)
		if found, _ := respond.Required(req, "settings"); framework.Value(found) == "odd" {
			respond.Warning(rsp, "odd settings")
		}
		return rsp, err
	})
	cm := env.ConfigMap("settings", nil, map[string]string{"value": "good"})
	env.Create(cm)
	xr := env.CreateXR(kind, "xr", map[string]any{"settings": "settings"})
	env.WaitReady(xr)
	env.WaitStable(server.TotalCalls)
	env.WaitStable(func() int { return len(env.EventsFor(xr)) })
	first := env.EventsFor(xr) // may include errors from before the revision was validated

	set := func(value string) {
		framework.Update(env.Env, cm, func(c *corev1.ConfigMap) { c.Data["value"] = value })
	}
	dependencyEvent := "Normal DependencyChanged: Reconciled because of ConfigMap " + env.Namespace + "/settings"
	set("odd")
	want := slices.Concat(first, []string{dependencyEvent, `Warning ComposeResources: Pipeline step "picky": odd settings`})
	env.expectEvents(xr, want...)

	// This update changes the request but not the response.
	calls := server.TotalCalls()
	framework.Update(env.Env, cm, func(c *corev1.ConfigMap) { c.Labels = map[string]string{"seen": "yes"} })
	env.Eventually("another call", func() (bool, string) { n := server.TotalCalls(); return n > calls, strconv.Itoa(n) })
	env.WaitStable(server.TotalCalls)
	env.expectEvents(xr, want...)
}
