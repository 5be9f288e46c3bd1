// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package composite

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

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
	env.StartOperator(framework.ExactCounts, func(_ *app.Options, cfg *rest.Config) {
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
