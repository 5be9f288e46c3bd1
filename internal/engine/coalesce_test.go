// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
)

// burstFixture is a controller with one XR and one worker. It needs the fake clock of synctest.
type burstFixture struct {
	*Controller

	xr     types.NamespacedName
	starts []time.Time // of the reconciles; guarded by mu
}

func newBurstFixture(t *testing.T, maxDelay time.Duration) *burstFixture {
	t.Helper()
	f := &burstFixture{Controller: newQueuedController(t, nil), xr: types.NamespacedName{Name: "xr"}}
	f.bursts.MaxDelay, f.hash = maxDelay, func(*unstructured.Unstructured) uint64 { return 0 }
	f.states[f.xr] = &objectState{}
	go func() {
		for {
			request, _, shutdown := f.queue.GetWithPriority()
			if shutdown {
				return
			}
			f.mu.Lock()
			f.states[f.xr].pending.start(time.Now())
			f.starts = append(f.starts, time.Now())
			f.mu.Unlock()
			(&Reconcile{controller: f.Controller, key: f.xr}).Cause()
			f.queue.Done(request)
		}
	}()
	return f
}

// change delivers Progress 7 ms apart, and returns their times. None coincides with the end of a wait,
// where it could cause one more reconcile.
func (f *burstFixture) change(count int) (times []time.Time) {
	for range count {
		times = append(times, time.Now())
		f.trigger(&Cause{at: time.Now(), owner: f.xr, forOwner: Progress}, f.xr)
		<-time.After(7 * time.Millisecond)
	}
	return times
}

func (f *burstFixture) reconciles() []time.Time {
	synctest.Wait()
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.starts)
}

func TestChangesThatNeverPauseAreReconciledWithinTheBound(t *testing.T) {
	for maxDelay, want := range map[time.Duration]int{0: 2900, DefaultMaxBurstDelay: 5} {
		synctest.Test(t, func(t *testing.T) {
			f := newBurstFixture(t, maxDelay)
			changes := f.change(2900)
			<-time.After(time.Hour)
			starts := f.reconciles()
			if len(starts) != want {
				t.Errorf("got %d reconciles with a bound of %s, want %d", len(starts), maxDelay, want)
			}
			for n, at := range changes {
				if i, _ := slices.BinarySearchFunc(starts, at, time.Time.Compare); i == len(starts) || starts[i].Sub(at) > maxDelay {
					t.Fatalf("change %d was not reconciled within %s", n, maxDelay)
				}
			}
		})
	}
}

func TestEditsEndABurst(t *testing.T) {
	version := func(field string, value any) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: map[string]any{"metadata": map[string]any{"name": "xr", "resourceVersion": "2", field: value}}}
	}
	stored := version("resourceVersion", "1")
	edit := func(field string, value any) func(*burstFixture) {
		return func(f *burstFixture) { f.onXR(stored, version(field, value)) }
	}
	for name, tc := range map[string]struct {
		do    func(*burstFixture)
		waits bool
	}{
		"spec":        {do: edit("generation", int64(2))},
		"labels":      {do: edit("labels", map[string]any{"a": "b"})},
		"annotations": {do: edit("annotations", map[string]any{"a": "b"})},
		"finalizers":  {do: edit("finalizers", []any{"a"})},
		"deletion":    {do: edit("deletionTimestamp", "2026-01-01T00:00:00Z")},
		"Composition": {do: func(f *burstFixture) { f.EnqueueForChange(f.kind, types.NamespacedName{}, f.xr) }},
		"request":     {do: func(f *burstFixture) { f.Enqueue(f.xr) }},
		"drift":       {do: func(f *burstFixture) { f.trigger(&Cause{owner: f.xr, forOwner: Urgent}, f.xr) }},

		"required resource of another XR": {do: func(f *burstFixture) { f.trigger(&Cause{forOwner: Progress}, f.xr) }},
		"own write": {waits: true, do: func(f *burstFixture) {
			written := version("generation", int64(2))
			(&Reconcile{controller: f.Controller, key: f.xr}).Wrote(written)
			f.onXR(stored, written)
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := newBurstFixture(t, DefaultMaxBurstDelay)
			f.change(10)
			tc.do(f)
			waits, unfinished := len(f.reconciles()) == 0, map[string]int{}
			f.queue.countUnfinished(unfinished)
			if waits != tc.waits || (len(unfinished) > 0) != tc.waits {
				t.Errorf("%s: waits is %t with the unfinished requests %v, want %t", name, waits, unfinished, tc.waits)
			}
		})
	}
}

// An alert fires if this latency is as high as the default bound.
func TestEventLatencyExcludesTheWaitForABurst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newBurstFixture(t, DefaultMaxBurstDelay)
		f.change(800)
		var m dto.Metric
		if err := f.metrics.latency.(prometheus.Metric).Write(&m); err != nil {
			t.Fatal(err)
		}
		if h := m.GetHistogram(); h.GetSampleCount() != 1 || h.GetSampleSum() != 0 {
			t.Errorf("got %d reconciles with a total latency of %v s, want 1 without any", h.GetSampleCount(), h.GetSampleSum())
		}
	})
}

func TestSiblingsDelayNeitherReadinessNorARequiredObject(t *testing.T) {
	for name, tc := range map[string]struct {
		sibling Change
		every   int // in steps of 50 ms
	}{
		"sibling is not ready":        {Progress, 1000},
		"new sibling changes quickly": {Progress, 1},
		"sibling changes quickly":     {Ordinary, 1},
	} {
		for _, required := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				f := newBurstFixture(t, DefaultMaxBurstDelay)
				deadlines := map[time.Time]time.Duration{}
				for step := range 200 {
					if step%tc.every == 0 {
						f.trigger(&Cause{owner: f.xr, forOwner: tc.sibling}, f.xr)
					}
					<-time.After(time.Millisecond)
					if required && step%2 == 0 {
						deadlines[time.Now()] = 0
						f.trigger(&Cause{}, f.xr)
					} else if step%20 == 7 { // A resource becomes ready.
						deadlines[time.Now()] = BurstWindow
						f.trigger(&Cause{owner: f.xr, forOwner: Ordinary}, f.xr)
					}
					<-time.After(49 * time.Millisecond)
				}
				starts := f.reconciles()
				for at, limit := range deadlines {
					if i, _ := slices.BinarySearchFunc(starts, at, time.Time.Compare); i == len(starts) || starts[i].Sub(at) > limit {
						t.Fatalf("%s: a change was not reconciled within %s", name, limit)
					}
				}
			})
		}
	}
}
