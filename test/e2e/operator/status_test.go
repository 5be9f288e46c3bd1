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
	"sigs.k8s.io/controller-runtime/pkg/client"

	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestDependencyWatchStatusTracksReferences(t *testing.T) {
	env := newEnv(t)
	env.StartOperator()
	env.ServeFunction("reader", framework.ReaderFunction)
	env.ServeFunction("relay", framework.RelayFunction)
	kind := env.DefineKind("Counted")
	dws := framework.WatchStatus(kind)
	env.Eventually("a status without XRs", env.HasCounts(dws, 0, 0, 0, 0, 0, 0, 0))

	env.CreateComposition(kind, framework.Step("reader", nil), framework.Step("relay", nil))
	one := env.CreateXR(kind, "one", map[string]any{"settings": "settings"})
	env.WaitReady(one)
	env.Eventually("one XR's references: two gadgets and a ConfigMap by name", env.HasCounts(dws, 1, 3, 2, 1, 3, 0, 2))

	two := env.CreateXR(kind, "two", map[string]any{"settings": "settings", "color": env.Namespace})
	env.WaitReady(two)
	env.Eventually("two XRs' references, one of them by labels", env.HasCounts(dws, 2, 7, 4, 3, 6, 1, 2))
	env.Eventually("Converged", func() (bool, string) {
		c := env.Condition(dws, "Converged")
		return c["status"] == "True", fmt.Sprint(c)
	})
	env.expectKind(dws, "ConfigMap", 3, 2)
	env.expectKind(dws, "Gadget", 4, 2)

	out, err := env.Cluster.Plane.Kubectl(t.Context(), "get", "dependencywatchstatus", dws.Name)
	env.Must(err)
	header := strings.Fields(strings.SplitN(out, "\n", 2)[0])
	if got, want := strings.Join(header, " "), "NAME COMPOSITES REFERENCES WATCHES WATCHING CONVERGED PUBLISHED"; got != want {
		t.Errorf("kubectl's columns are %q, want %q", got, want)
	}
	if row := strings.Fields(strings.SplitN(out, "\n", 3)[1]); strings.Join(row[1:6], " ") != "2 7 2 True True" { //nolint:dupword // Two columns have the same value.
		t.Errorf("kubectl shows %v", row)
	}

	env.Delete(two)
	env.Eventually("one XR's references again", env.HasCounts(dws, 1, 3, 2, 1, 3, 0, 2))
	env.Delete(one)
	env.Eventually("all counts to be zero", env.HasCounts(dws, 0, 0, 0, 0, 0, 0, 0))
}

func (env *testEnv) expectKind(dws *watchv1alpha1.DependencyWatchStatus, kind string, references, dependents int64) {
	env.T.Helper()
	for _, k := range dws.Status.Kinds {
		if k.Kind != kind {
			continue
		}
		if k.References != references || k.Dependents != dependents || k.Watch != watchv1alpha1.WatchActive {
			env.T.Errorf("the row of %s has %d references, %d dependents, %s; want %d, %d and Active",
				kind, k.References, k.Dependents, k.Watch, references, dependents)
		}
		return
	}
	env.T.Errorf("there is no row of %s in %v", kind, dws.Status.Kinds)
}

func TestUnusedWatchesAreStopped(t *testing.T) {
	env := newEnv(t)
	env.StartOperator(framework.SweepOften)
	env.ServeFunction("relay", framework.RelayFunction)
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("relay", nil))
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)

	total := &watchv1alpha1.DependencyWatchStatus{}
	total.Name = watchv1alpha1.NameCluster
	watched := func(want bool) func() (bool, string) {
		return func() (bool, string) {
			env.Must(env.Client.Get(t.Context(), client.ObjectKeyFromObject(total), total))
			found := false
			for _, k := range total.Status.Kinds {
				found = found || k.Kind == framework.GadgetKind.Kind
			}
			return found == want, fmt.Sprint(total.Status.Kinds)
		}
	}
	env.Eventually("the watch to be reported", watched(true))
	env.Delete(xr)
	env.Eventually("the watch to stop", watched(false))
}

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
