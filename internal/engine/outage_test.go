// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine_test

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

func TestWatchFailsWithoutProgressAndRecovers(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		o := &enginetest.Outage{Resource: "configmaps"}
		fx := enginetest.New(t, o.Config(admin))
		t.Cleanup(o.Begin) // cancels open requests
		ns := fx.Namespace()
		c := fx.Start("xrs", secrets)
		fx.Require(c, someXR, requires(named(configMaps, ns, "a")))
		fx.WaitForState(configMaps, watch.Active)
		fx.Flush(c, marker)

		o.Begin()
		fx.WaitForState(configMaps, watch.Failed)
		fx.Expect(someXR) // the XR must report the failure
		fx.Create(configMaps, ns, "a", nil)

		o.End()
		fx.WaitForState(configMaps, watch.Active)
		fx.Expect(someXR)
		if fx.Engine.Watch(configMaps).Objects == 0 {
			t.Error("the cache is empty after the outage")
		}
	})
}

// An idle kind's resource version does not advance, so a successful watch must count as progress.
func TestWatchToleratesIntermittentFailures(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		o := &enginetest.Outage{Resource: "configmaps"}
		fx := enginetest.New(t, o.Config(admin))
		t.Cleanup(o.Begin)
		ns := fx.Namespace()
		c := fx.Start("xrs", secrets)
		fx.Require(c, someXR, requires(named(configMaps, ns, "a")))
		fx.WaitForState(configMaps, watch.Active)
		fx.Flush(c, marker)

		for range 3 {
			o.AwaitOpen(t)
			o.Begin()
			o.AwaitRequest(t)
			o.End()
		}
		o.AwaitOpen(t)
		if slices.Contains(fx.Flush(c, marker), someXR) {
			t.Error("intermittent errors failed the watch and enqueued the XR")
		}
	})
}

func TestXRsReplacedDuringOutageAreUntracked(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		o := &enginetest.Outage{Resource: "configmaps"}
		fx := enginetest.New(t, o.Config(admin))
		t.Cleanup(o.Begin)
		ns := fx.Namespace()
		c := fx.Start("xrs", configMaps)
		fx.WaitForState(configMaps, watch.Active)
		settle := func(obj types.NamespacedName) {
			fx.Expect(obj)
			if xr, _ := c.Begin(obj).Object(); xr == nil {
				t.Fatalf("there is no XR %s", obj)
			}
			c.Begin(obj).MarkTracked()
		}
		old := fx.Create(configMaps, ns, "old", nil)
		settle(types.NamespacedName{Namespace: ns, Name: "old"})
		_, before := c.Counts()

		o.Begin()
		fx.WaitForState(configMaps, watch.Failed)
		must(t, fx.Client.Delete(t.Context(), old))
		fx.Create(configMaps, ns, "new", nil)
		if xr, fresh := c.Begin(types.NamespacedName{Namespace: ns, Name: "old"}).Object(); xr != nil || fresh {
			t.Error("Begin used the cache of a failed watch")
		}
		o.End()
		fx.WaitForState(configMaps, watch.Active)
		fx.Expect(types.NamespacedName{Namespace: ns, Name: "new"})
		if _, tracked := c.Counts(); tracked != before-1 {
			t.Errorf("got %d tracked XRs, want %d", tracked, before-1)
		}
	})
}

// The resource version expires while the watch is disconnected.
func TestWatchRelistsAfterResourceVersionExpires(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		o := &enginetest.Outage{Resource: "configmaps"}
		o.Responder = enginetest.RoundTripper(func(r *http.Request) (*http.Response, error) {
			if query := r.URL.Query(); query.Get("watch") != "" && query.Get("sendInitialEvents") == "" && query.Get("resourceVersion") != "" {
				return enginetest.Status(http.StatusGone).RoundTrip(r)
			}
			o.End()
			return o.Next.RoundTrip(r)
		})
		fx := enginetest.New(t, o.Config(admin), func(c *engine.Config) { c.FailureTolerance = time.Hour })
		t.Cleanup(o.Begin)
		ns := fx.Namespace()
		c := fx.Start("xrs", secrets)
		fx.Require(c, someXR, requires(named(configMaps, ns, "a")))
		fx.WaitForState(configMaps, watch.Active)
		fx.Flush(c, marker)

		o.Begin()
		fx.Create(configMaps, ns, "a", nil)
		fx.Expect(someXR)
		if got := fx.Engine.Watch(configMaps).State; got != watch.Active {
			t.Errorf("the watch is %s", got)
		}
	})
}
