// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package engine_test

import (
	"fmt"
	"strconv"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
)

// While all workers are busy, repeated events enqueue many XRs. The events are coalesced, a single
// high-priority XR goes first, and an XR that only updated its own status goes last.
func TestQueuePrioritizesAndCoalescesEvents(t *testing.T) {
	const fanOut, workers = 20, 4
	fx := newFixture(t, admin)
	ns := fx.namespace()
	entered, leave := make(chan struct{}, workers), make(chan struct{})
	release := sync.OnceFunc(func() { close(leave) })
	defer release()
	c := fx.startWith("crowded", secrets, func(c *engine.Controller, xr types.NamespacedName) {
		if xr.Namespace == "" {
			entered <- struct{}{}
			<-leave
			return
		}
		c.Begin(xr).Cause()
	})
	fx.waitForState(secrets, watch.Active)
	all := make([]types.NamespacedName, 0, fanOut)
	for i := range fanOut {
		xr := types.NamespacedName{Namespace: ns, Name: fmt.Sprintf("xr-%d", i)}
		fx.create(secrets, ns, xr.Name, nil)
		all = append(all, xr)
	}
	fx.expect(all...)
	var informer *store.Informer
	for _, xr := range all {
		informer = fx.require(c, xr, requires(named(configMaps, ns, "hot")))
	}
	hot := fx.create(configMaps, ns, "hot", nil)
	fx.expect(all...)
	writer := types.NamespacedName{Namespace: ns, Name: "writer"}
	written := fx.create(secrets, ns, writer.Name, nil)
	fx.expect(writer)
	fx.require(c, writer, requires(named(configMaps, ns, "cold")))
	fx.create(configMaps, ns, "cold", nil)
	fx.expect(writer)
	fx.flush(c, types.NamespacedName{Namespace: ns, Name: "marker"})

	for i := range workers {
		c.Enqueue(types.NamespacedName{Name: fmt.Sprintf("busy-%d", i)})
		<-entered
	}
	for len(fx.reconciled) > 0 { // discard earlier reconciles
		<-fx.reconciled
	}
	for i := range 10 {
		hot.SetAnnotations(map[string]string{"change": strconv.Itoa(i)})
		must(t, fx.client.Update(t.Context(), hot))
	}
	fx.eventually(func() bool { return informer.Get(ns, "hot").GetResourceVersion() == hot.GetResourceVersion() }, func() string { return "the updates did not reach the cache" })
	fx.eventually(func() bool { return fx.engine.Unfinished()[ns] == fanOut }, func() string { return "the updates did not enqueue the XRs" })
	written.Object["data"] = map[string]any{"status": "eA=="}
	must(t, fx.client.Update(t.Context(), written))
	fx.eventually(func() bool { return fx.engine.Unfinished()[ns] == fanOut+1 }, func() string { return "the XR's own write did not enqueue it" })
	alone := types.NamespacedName{Namespace: ns, Name: "alone"}
	c.Enqueue(alone)

	next := func() types.NamespacedName { // skips other tests' Secrets
		for {
			if xr := <-fx.reconciled; xr.Namespace == ns {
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
	if len(times) < fanOut {
		t.Errorf("%s was reconciled before %d XRs with dependency changes", writer, fanOut-len(times))
	}
	for _, xr := range all {
		if times[xr] > 2 {
			t.Errorf("%s was reconciled %d times for 10 coalesced changes", xr, times[xr])
		}
	}
}
