// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package operator

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestRestartResetsConvergedAndMissesNoChange(t *testing.T) {
	env := newEnv(t)
	first := env.StartOperator()
	env.ServeFunction("reader", framework.ReaderFunction)
	kind := env.DefineKind("Restarted")
	env.CreateComposition(kind, framework.Step("reader", nil))
	cm := env.ConfigMap("settings", nil, map[string]string{"value": "one"})
	env.Create(cm)
	xrs := env.CreateXRs(kind, "xr", 8, func(int) map[string]any { return map[string]any{"settings": "settings"} })
	xrs.WaitReady()
	dws := framework.WatchStatus(kind)
	converged := func(want string) func() (bool, string) {
		return func() (bool, string) {
			c := env.Condition(dws, "Converged")
			return c["status"] == want, fmt.Sprint(c)
		}
	}
	env.Eventually("Converged", converged("True"))
	first.Stop()

	// Update once while the operator is stopped, and again right after it starts.
	framework.Update(env.Env, cm, func(c *corev1.ConfigMap) { c.Data["value"] = "two" })
	hold := newGate()
	env.StartOperator(hold.install, framework.ExactCounts)
	env.Eventually("not Converged", converged("False"))
	framework.Update(env.Env, cm, func(c *corev1.ConfigMap) { c.Data["value"] = "three" })
	hold.open()
	xrs.WaitValue("three")
	env.Eventually("Converged again", converged("True"))
}

// gate blocks the operator's ConfigMap lists and watches, so that XRs that require a ConfigMap
// cannot be tracked until it opens.
type gate struct{ opened chan struct{} }

func newGate() *gate { return &gate{opened: make(chan struct{})} }

func (g *gate) open() { close(g.opened) }

func (g *gate) install(_ *app.Options, cfg *rest.Config) {
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return framework.RoundTripperFunc(func(r *http.Request) (*http.Response, error) {
			if strings.HasSuffix(r.URL.Path, "/configmaps") {
				select {
				case <-g.opened:
				case <-r.Context().Done():
					return nil, r.Context().Err()
				}
			}
			return next.RoundTrip(r)
		})
	})
}
