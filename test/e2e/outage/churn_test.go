// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package outage

import (
	"context"
	"fmt"
	"net/http"
	"runtime"
	"strconv"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

func TestChurnOf500XRsLeaksNothing(t *testing.T) { testXRChurn(t, "Fleeting", 500) }

func TestSoakM1ChurnOf10000XRsLeaksNothing(t *testing.T) {
	skipUnlessSoak(t)
	testXRChurn(t, "Passing", 10_000)
}

// blockedXR names the XR whose reconcile blocks until the test releases it.
const blockedXR = "lingering"

// churnEnv has XRs that all require one frequently updated ConfigMap.
type churnEnv struct {
	*testEnv

	entered, release chan struct{} // synchronize with the reconcile of blockedXR
}

// testXRChurn creates count XRs, deletes them while the XR watch is down, and checks for leaks.
func testXRChurn(t *testing.T, kind string, count int) {
	f := &churnEnv{entered: make(chan struct{}), release: make(chan struct{})}
	f.testEnv = newEnv(t, kind, f.handle)
	f.define()
	f.createShared(f.ConfigMap("hot", nil, map[string]string{"value": "0"}))
	f.createFirstXR(f.xr("resident"))
	f.waitTracked(1)
	references, heap := f.references(), f.heap()

	f.withUpdates(func() {
		f.forEachXR(count, func(name string) error { return f.Client.Create(t.Context(), f.xr(name)) })
		f.waitTracked(1 + count)
		f.withoutXRWatch(func() { f.forEachXR(count, f.forceDelete) })
		f.waitTracked(1)
	})
	f.deleteDuringReconcile()

	f.server.Reset()
	f.Eventually("as many references as before", func() (bool, string) {
		now := f.references()
		return now == references, fmt.Sprintf("%d references, %d before", now, references)
	})
	// A leaked XR takes at least 1 KiB. The constant allows for unrelated allocations.
	if grown, most := f.heap()-heap, 16<<20+count<<9; grown > most {
		t.Errorf("the heap has grown by %d bytes, want at most %d", grown, most)
	}
}

// handle copies the required ConfigMap's value to the status.
func (env *churnEnv) handle(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	xr := functions.XR(req)
	respond.Ready(rsp, fnv1.Ready_READY_TRUE)
	respond.Require(rsp, "hot", respond.Selector{APIVersion: "v1", Kind: "ConfigMap", Namespace: xr.Namespace, Name: "hot"})
	hot, requested := respond.Required(req, "hot")
	if requested && xr.Name == blockedXR {
		env.entered <- struct{}{}
		<-env.release
	}
	respond.Status(rsp, map[string]any{"value": valueOf(hot)})
	return rsp, nil
}

func (env *churnEnv) xr(name string) *unstructured.Unstructured {
	xr := env.Object(env.kind, name)
	xr.Object["spec"] = map[string]any{}
	return xr
}

// forEachXR calls do concurrently for each XR name.
func (env *churnEnv) forEachXR(count int, do func(name string) error) {
	env.T.Helper()
	var all errgroup.Group
	all.SetLimit(16)
	for i := range count {
		all.Go(func() error { return do("xr-" + strconv.Itoa(i)) })
	}
	env.Must(all.Wait())
}

// forceDelete removes an XR's finalizers and deletes it.
func (env *churnEnv) forceDelete(name string) error {
	noFinalizers := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))
	if err := env.Client.Patch(env.T.Context(), env.xr(name), noFinalizers); err != nil {
		return err
	}
	return env.Client.Delete(env.T.Context(), env.xr(name))
}

// withUpdates calls do while periodically updating the required ConfigMap.
func (env *churnEnv) withUpdates(do func()) {
	env.T.Helper()
	ctx, cancel := context.WithCancel(env.T.Context())
	changes, done := 0, make(chan error, 1)
	go func() {
		for ctx.Err() == nil {
			hot := env.ConfigMap("hot", nil, map[string]string{"value": strconv.Itoa(changes)})
			if err := env.Client.Update(env.T.Context(), hot); err != nil {
				done <- err
				return
			}
			changes++
			select {
			case <-time.After(3 * time.Second):
			case <-ctx.Done():
			}
		}
		done <- nil
	}()
	do()
	cancel()
	env.Must(<-done)
	env.T.Logf("the required object changed %d times", changes)
}

// withoutXRWatch calls do while lists and watches of XRs fail.
func (env *churnEnv) withoutXRWatch(do func()) {
	env.T.Helper()
	xrs := faults.All(faults.Resource(framework.Group, env.plural()), func(r faults.Request) bool { return r.Verb == "list" || r.Verb == "watch" })
	injection := env.inject(faults.Fault{Status: http.StatusServiceUnavailable, On: xrs})
	cluster.proxy.Cut(faults.Abruptly, xrs)
	env.Eventually("no XR to be watched", func() (bool, string) {
		n := cluster.proxy.Watching(xrs)
		return n == 0, fmt.Sprintf("%d watches", n)
	})
	do()
	injection.Heal()
}

// inject injects a fault until it is healed or the test ends.
func (env *churnEnv) inject(fault faults.Fault) *faults.Injection {
	i := cluster.proxy.Inject(fault)
	env.T.Cleanup(i.Heal)
	return i
}

func (env *churnEnv) plural() string { return env.name[:len(env.name)-len("."+framework.Group)] }

// deleteDuringReconcile checks that a reconcile that outlives its XR does not track the XR again.
func (env *churnEnv) deleteDuringReconcile() {
	env.T.Helper()
	name := types.NamespacedName{Namespace: env.Namespace, Name: blockedXR}
	env.createShared(env.xr(blockedXR))
	<-env.entered
	env.Must(env.forceDelete(blockedXR))
	env.Eventually("the deletion to be known", func() (bool, string) {
		known := env.gauge("crosswatch_composites_known", "controller", "composite/"+env.name)
		return known == 1, strconv.Itoa(known)
	})
	close(env.release)
	env.waitTracked(1)
	calls := env.server.Calls(name)
	env.withUpdates(func() {
		env.Consistently("the deleted XR is neither tracked nor reconciled", time.Second, func() (bool, string) {
			tracked, again := env.gauge("crosswatch_composites_tracked", "controller", "composite/"+env.name), env.server.Calls(name)-calls
			return tracked == 1 && again == 0, fmt.Sprintf("%d are tracked, %d more calls", tracked, again)
		})
	})
}

func (env *churnEnv) references() int {
	return env.gauge("crosswatch_references", "controller", "composite/"+env.name)
}

func (*churnEnv) heap() int {
	runtime.GC()
	runtime.GC() // the first call may only finish a cycle in progress
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}
