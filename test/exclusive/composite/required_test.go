// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package composite

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

func TestRequiredResourceUpdateTriggersReconcile(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "reader", framework.ReaderFunction)
	cm := env.ConfigMap("settings", nil, map[string]string{"value": "one"})
	env.Create(cm)
	xr := env.CreateXR(kind, "xr", map[string]any{"settings": "settings"})
	env.WaitReady(xr)
	env.Eventually("the first value", env.HasField(xr, "one", "status", "value"))

	framework.Update(env.Env, cm, func(c *corev1.ConfigMap) { c.Data["value"] = "two" })
	env.Eventually("the change's effect", env.HasField(xr, "two", "status", "value"))
}

func TestRequiredResourceCreationTriggersReconcile(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "reader", framework.ReaderFunction)
	xr := env.CreateXR(kind, "xr", map[string]any{"settings": "settings"})
	env.Eventually("the status to report a missing resource", env.HasField(xr, "none", "status", "value"))

	env.Create(env.ConfigMap("settings", nil, map[string]string{"value": "here"}))
	env.Eventually("the creation's effect", env.HasField(xr, "here", "status", "value"))
}

func TestRequiredResourceDeletionTriggersReconcile(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "reader", framework.ReaderFunction)
	cm := env.ConfigMap("settings", nil, map[string]string{"value": "here"})
	env.Create(cm)
	xr := env.CreateXR(kind, "xr", map[string]any{"settings": "settings"})
	env.Eventually("the value", env.HasField(xr, "here", "status", "value"))

	env.Must(env.Client.Delete(t.Context(), cm))
	env.Eventually("the deletion's effect", env.HasField(xr, "none", "status", "value"))
}

// Every change to a required resource enqueues the XR that requires it, and no other XR.
func TestB1LabelSelectorTracksResourceChanges(t *testing.T) {
	env, kind, server := newEnvWithFunction(t, "reader", framework.ReaderFunction)
	color := env.Namespace + "-blue" // labels match in every namespace, and tests share the cluster
	xr := env.CreateXR(kind, "xr", map[string]any{"color": color})
	unrelated := env.CreateXR(kind, "unrelated", map[string]any{"color": env.Namespace + "-red"})
	env.WaitReady(xr, unrelated)
	before := env.WaitStable(func() int { return server.Calls(client.ObjectKeyFromObject(unrelated)) })

	cm := env.ConfigMap("one", map[string]string{"color": color}, map[string]string{"value": "1"})
	id := env.Namespace + "/one="
	env.Create(cm)
	env.Eventually("the creation's effect", env.HasField(xr, id+"1", "status", "colored"))
	framework.Update(env.Env, cm, func(c *corev1.ConfigMap) { c.Data["value"] = "2" })
	env.Eventually("the change's effect", env.HasField(xr, id+"2", "status", "colored"))
	framework.Update(env.Env, cm, func(c *corev1.ConfigMap) { c.Labels["color"] = "grey" })
	env.Eventually("the effect of a label that no longer matches", env.HasField(xr, "", "status", "colored"))
	framework.Update(env.Env, cm, func(c *corev1.ConfigMap) { c.Labels["color"] = color })
	env.Eventually("the effect of a label that matches again", env.HasField(xr, id+"2", "status", "colored"))
	env.Must(env.Client.Delete(t.Context(), cm))
	env.Eventually("the deletion's effect", env.HasField(xr, "", "status", "colored"))

	if after := env.WaitStable(func() int { return server.Calls(client.ObjectKeyFromObject(unrelated)) }); after != before {
		t.Errorf("the unrelated XR's function was called %d times", after-before)
	}
}

// A stable order keeps the request identical while the resources are unchanged.
func TestB2RequiredResourcesAreSorted(t *testing.T) {
	env := newEnv(t)
	other := newEnv(t)
	env.StartOperator()
	server := env.ServeFunction("reader", framework.ReaderFunction)
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("reader", nil))
	color := env.Namespace
	for _, i := range []int{3, 9, 1, 7, 5, 0, 8, 2, 6, 4} {
		for _, in := range []*testEnv{other, env} {
			in.Create(in.ConfigMap(fmt.Sprintf("cm-%d", i), map[string]string{"color": color}, map[string]string{"value": "x"}))
		}
	}
	xr := env.CreateXR(kind, "xr", map[string]any{"color": color})
	env.WaitReady(xr)
	env.WaitStable(func() int { return server.Calls(client.ObjectKeyFromObject(xr)) })
	got := strings.Split(fmt.Sprint(env.Field(xr, "status", "colored")), ",")
	if len(got) != 20 || !slices.IsSorted(got) {
		t.Errorf("got %d objects, sorted %v: %v", len(got), slices.IsSorted(got), got)
	}

	// Requested reconciles must send the resources in the same order.
	server.Reset()
	for token := range 3 {
		framework.Update(env.Env, xr, func(u *unstructured.Unstructured) {
			u.SetAnnotations(map[string]string{"crossplane.io/reconcile-requested-at": strconv.Itoa(token)})
		})
		env.Eventually("the acknowledgement", env.HasField(xr, token, "status", "lastHandledReconcileAt"))
	}
	env.WaitStable(func() int { return server.Calls(client.ObjectKeyFromObject(xr)) })
	requests := server.Requests(client.ObjectKeyFromObject(xr))
	if len(requests) < 3 {
		t.Fatalf("got %d requests, want one for each token at least", len(requests))
	}
	first, _ := respond.Required(requests[0], "colored")
	for _, r := range requests[1:] {
		if again, _ := respond.Required(r, "colored"); !slices.Equal(framework.NamedValues(first), framework.NamedValues(again)) {
			t.Errorf("the order changed from\n%v to\n%v", framework.NamedValues(first), framework.NamedValues(again))
		}
	}
}

func TestB4MissingRequiredResourceHasEmptyEntry(t *testing.T) {
	env, kind, server := newEnvWithFunction(t, "reader", framework.ReaderFunction)
	xr := env.CreateXR(kind, "xr", map[string]any{"settings": "absent"})
	env.WaitReady(xr)

	requests := server.Requests(client.ObjectKeyFromObject(xr))
	if _, requested := respond.Required(requests[0], "settings"); requested {
		t.Error("the first request has an entry for a resource that was not required yet")
	}
	found, requested := respond.Required(requests[1], "settings")
	if !requested || len(found) != 0 {
		t.Errorf("the second request has %d objects (entry present: %v), want an empty entry", len(found), requested)
	}

	env.Create(env.ConfigMap("absent", nil, map[string]string{"value": "present"}))
	env.Eventually("the creation's effect", env.HasField(xr, "present", "status", "value"))
}

// A reconcile that stops waiting for a watch is repeated when the watch has synced, without a retry.
func TestSlowWatchEnqueuesXRWhenSynced(t *testing.T) {
	env, kind, server := newEnvWithFunction(t, "reader", framework.ReaderFunction, framework.RetryAfter(time.Hour),
		func(o *app.Options, _ *rest.Config) { o.WatchSyncTimeout = time.Nanosecond })
	env.setValue("settings", "present")
	xr := env.CreateXR(kind, "xr", map[string]any{"settings": "settings"})
	env.WaitReady(xr)
	env.Eventually("the required value", env.HasField(xr, "present", "status", "value"))
	for i, req := range server.Requests(client.ObjectKeyFromObject(xr)) {
		found, requested := respond.Required(req, "settings")
		t.Logf("request %d has an entry: %t", i, requested)
		if requested && len(found) == 0 {
			t.Errorf("request %d reports an existing resource as missing", i)
		}
	}
}

func TestRequirementsAreNotStoredInXR(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "secretive", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Require(rsp, "needle-requirement", framework.ConfigMapSelector(functions.XR(req).Namespace, "needle-object"))
		respond.Ready(rsp, fnv1.Ready_READY_TRUE)
		return rsp, nil
	})
	env.Create(env.ConfigMap("needle-object", nil, map[string]string{"value": "needle-value"}))
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)

	raw, err := env.Get(xr).MarshalJSON()
	env.Must(err)
	if strings.Contains(string(raw), "needle") {
		t.Errorf("the XR contains details of a requirement: %s", raw)
	}
}
