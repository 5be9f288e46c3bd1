// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package composite

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestValuePropagatesBetweenComposedResources(t *testing.T) {
	env, kind, server := newEnvWithFunction(t, "relay", framework.RelayFunction)
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	env.WaitStable(server.TotalCalls)

	server.Reset()
	a, b := env.Object(framework.GadgetKind, "xr-a"), env.Object(framework.GadgetKind, "xr-b")
	live := env.Get(a)
	env.Must(unstructured.SetNestedField(live.Object, "blue", "status", "reading"))
	env.Must(env.Client.Status().Update(t.Context(), live))
	env.Eventually("the reading to propagate to b", env.HasField(b, "blue", "spec", "color"))
	if got := env.Field(xr, "status", "reading"); got != "blue" {
		t.Errorf("status.reading is %v, want blue", got)
	}

	// The updates of a, of the XR's status and of b each trigger at most one reconcile. The last
	// one must not write, or it would trigger a fourth.
	if calls := env.WaitStable(server.TotalCalls); calls > 3 {
		t.Errorf("the function was called %d times, want at most 3", calls)
	}
	version := env.Get(xr).GetResourceVersion()
	framework.Update(env.Env, xr, func(u *unstructured.Unstructured) {
		u.SetAnnotations(map[string]string{"note": "triggers a reconcile"})
	})
	noted := env.Get(xr).GetResourceVersion()
	calls := env.WaitStable(server.TotalCalls)
	if after := env.Get(xr).GetResourceVersion(); after != noted {
		t.Errorf("a no-op reconcile wrote to the XR: resourceVersion %s, then %s, then %s", version, noted, after)
	}
	if calls > 4 {
		t.Errorf("the annotation triggered more than one reconcile: %d calls in total", calls)
	}
}

// driftInjector modifies a composed resource after the operator applies it and before the operator
// receives the response.
type driftInjector struct {
	next   http.RoundTripper
	path   string
	inject func()
	once   sync.Once
}

func (d *driftInjector) RoundTrip(r *http.Request) (*http.Response, error) {
	rsp, err := d.next.RoundTrip(r)
	if err == nil && r.Method == http.MethodPatch && strings.HasSuffix(r.URL.Path, d.path) && rsp.StatusCode < 300 {
		d.once.Do(d.inject)
	}
	return rsp, err
}

func TestDriftDuringReconcileIsCorrected(t *testing.T) {
	env := newEnv(t)
	injected := make(chan struct{})
	injectDrift := func() {
		defer close(injected)
		live := env.Get(env.Object(framework.GadgetKind, "xr-a"))
		if err := unstructured.SetNestedField(live.Object, "tampered", "spec", "size"); err != nil {
			t.Error(err)
		}
		if err := env.Client.Update(context.WithoutCancel(t.Context()), live); err != nil {
			t.Error(err)
		}
	}
	env.StartOperator(func(_ *app.Options, cfg *rest.Config) {
		cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
			return &driftInjector{next: next, path: "/gadgets/xr-a", inject: injectDrift}
		})
	})
	env.ServeFunction("relay", framework.RelayFunction)
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("relay", nil))
	env.CreateXR(kind, "xr", nil)

	<-injected
	env.Eventually("the drift to be corrected", env.HasField(env.Object(framework.GadgetKind, "xr-a"), "small", "spec", "size"))
}

func TestS8DeletedComposedResourceIsRecreated(t *testing.T) {
	env, kind, server := newEnvWithFunction(t, "relay", framework.RelayFunction)
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	env.WaitStable(server.TotalCalls)

	a := env.Get(env.Object(framework.GadgetKind, "xr-a"))
	old := a.GetUID()
	env.Must(env.Client.Delete(t.Context(), a))
	env.Eventually("the resource to be recreated", func() (bool, string) {
		uid := env.Get(a).GetUID()
		return uid != "" && uid != old, fmt.Sprint(uid)
	})
}

func TestUndesiredResourceIsDeleted(t *testing.T) {
	env, kind, server := newEnvWithFunction(t, "relay", framework.RelayFunction)
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)

	server.Handle(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := framework.RelayFunction(req)
		delete(rsp.GetDesired().GetResources(), "b")
		return rsp, err
	})
	framework.Update(env.Env, xr, func(u *unstructured.Unstructured) { u.SetAnnotations(map[string]string{"note": "now"}) })
	b := env.Object(framework.GadgetKind, "xr-b")
	env.Eventually("b to be deleted", func() (bool, string) { uid := env.Get(b).GetUID(); return uid == "", string(uid) })
	env.Eventually("b's reference to be removed", func() (bool, string) {
		refs := fmt.Sprint(env.Field(xr, "spec", "crossplane", "resourceRefs"))
		return !strings.Contains(refs, "xr-b"), refs
	})
	if env.Get(env.Object(framework.GadgetKind, "xr-a")).GetUID() == "" {
		t.Error("a was deleted although it is still desired")
	}
}

func TestDeletingXRDeletesComposedResources(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "relay", framework.RelayFunction)
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	env.Delete(xr)
	a := env.Object(framework.GadgetKind, "xr-a")
	env.Eventually("the composed resource to be garbage collected", func() (bool, string) { uid := env.Get(a).GetUID(); return uid == "", string(uid) })
}

func TestPausedXRIsNotReconciled(t *testing.T) {
	env, kind, server := newEnvWithFunction(t, "relay", framework.RelayFunction)
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	framework.Update(env.Env, xr, func(u *unstructured.Unstructured) {
		u.SetAnnotations(map[string]string{"crossplane.io/paused": "true"})
	})
	env.WaitCondition(xr, "Synced", "False", "ReconcilePaused")
	server.Reset()
	a := env.Object(framework.GadgetKind, "xr-a")
	framework.Update(env.Env, a, func(u *unstructured.Unstructured) {
		env.Must(unstructured.SetNestedField(u.Object, "tampered", "spec", "size"))
	})
	if calls := env.WaitStable(server.TotalCalls); calls != 0 {
		t.Errorf("a paused XR's function was called %d times", calls)
	}
	framework.Update(env.Env, xr, func(u *unstructured.Unstructured) { u.SetAnnotations(nil) })
	env.Eventually("the drift to be corrected", env.HasField(a, "small", "spec", "size"))
	env.WaitCondition(xr, "Synced", "True", "ReconcileSuccess")
}
