// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine_test

import (
	"fmt"
	"strconv"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

// While all workers are busy, repeated events enqueue many XRs. The events are coalesced, a single
// high-priority XR goes first, and an XR that only updated its own status does not wait for the fan-out.
func TestQueuePrioritizesAndCoalescesEvents(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		const fanOut, workers = 20, 4
		fx := enginetest.New(t, admin)
		ns := fx.Namespace()
		entered, leave := make(chan struct{}, workers), make(chan struct{})
		release := sync.OnceFunc(func() { close(leave) })
		defer release()
		c := fx.StartWith("crowded", secrets, func(c *engine.Controller, xr types.NamespacedName) {
			if xr.Namespace == "" {
				entered <- struct{}{}
				<-leave
				return
			}
			c.Begin(xr).Cause()
		})
		fx.WaitForState(secrets, watch.Active)
		all := make([]types.NamespacedName, 0, fanOut)
		for i := range fanOut {
			xr := types.NamespacedName{Namespace: ns, Name: fmt.Sprintf("xr-%d", i)}
			fx.Create(secrets, ns, xr.Name, nil)
			all = append(all, xr)
		}
		fx.Expect(all...)
		var informer *store.Informer
		for _, xr := range all {
			informer = fx.Require(c, xr, requires(named(configMaps, ns, "hot")))
		}
		hot := fx.Create(configMaps, ns, "hot", nil)
		fx.Expect(all...)
		writer := types.NamespacedName{Namespace: ns, Name: "writer"}
		written := fx.Create(secrets, ns, writer.Name, nil)
		fx.Expect(writer)
		fx.Require(c, writer, requires(named(configMaps, ns, "cold")))
		fx.Create(configMaps, ns, "cold", nil)
		fx.Expect(writer)
		fx.Flush(c, types.NamespacedName{Namespace: ns, Name: "marker"})

		for i := range workers {
			c.Enqueue(types.NamespacedName{Name: fmt.Sprintf("busy-%d", i)})
			<-entered
		}
		for len(fx.Reconciled) > 0 { // discard earlier reconciles
			<-fx.Reconciled
		}
		for i := range 10 {
			hot.SetAnnotations(map[string]string{"change": strconv.Itoa(i)})
			must(t, fx.Client.Update(t.Context(), hot))
		}
		fx.Eventually(func() bool { return informer.Get(ns, "hot").GetResourceVersion() == hot.GetResourceVersion() }, func() string { return "the updates did not reach the cache" })
		fx.Eventually(func() bool { return fx.Engine.Unfinished()[ns] == fanOut }, func() string { return "the updates did not enqueue the XRs" })
		written.Object["data"] = map[string]any{"status": "eA=="}
		must(t, fx.Client.Update(t.Context(), written))
		fx.Eventually(func() bool { return fx.Engine.Unfinished()[ns] == fanOut+1 }, func() string { return "the XR's own write did not enqueue it" })
		alone := types.NamespacedName{Namespace: ns, Name: "alone"}
		c.Enqueue(alone)

		next := func() types.NamespacedName { // skips the XRs that occupied the workers
			for {
				if xr := <-fx.Reconciled; xr.Namespace == ns {
					return xr
				}
			}
		}
		leave <- struct{}{} // release one worker, so that the order is observable
		if first := next(); first != alone {
			t.Errorf("%s was reconciled first, want %s", first, alone)
		}
		times := map[types.NamespacedName]int{}
		for xr := next(); xr != writer; xr = next() {
			times[xr]++
		}
		if len(times) > 2 {
			t.Errorf("the single event of %s waited for %d XRs of a fan-out", writer, len(times))
		}
		for len(times) < fanOut {
			times[next()]++
		}
		for _, xr := range all {
			if times[xr] > 2 {
				t.Errorf("%s was reconciled %d times for 10 coalesced changes", xr, times[xr])
			}
		}
	})
}
