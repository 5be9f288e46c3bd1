// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package composite

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

// latencyRecorder records when a value appears in an XR's status.
type latencyRecorder struct {
	env *testEnv

	mu      sync.Mutex
	waiting map[string]chan time.Time // by "name=value"; guarded by mu
}

func newLatencyRecorder(env *testEnv) *latencyRecorder {
	return &latencyRecorder{env: env, waiting: map[string]chan time.Time{}}
}

// register returns a channel that receives the time at which the XR first has the value.
func (r *latencyRecorder) register(name, value string) <-chan time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	at := make(chan time.Time, 1)
	r.waiting[name+"="+value] = at
	return at
}

func (r *latencyRecorder) observe(xr *unstructured.Unstructured) {
	value, _, _ := unstructured.NestedString(xr.Object, "status", "value")
	key := xr.GetName() + "=" + value
	r.mu.Lock()
	defer r.mu.Unlock()
	if at, ok := r.waiting[key]; ok {
		at <- time.Now()
		delete(r.waiting, key)
	}
}

// watch observes all XRs of the kind until the test ends.
func (r *latencyRecorder) watch(kind schema.GroupVersionKind) {
	r.env.T.Helper()
	watch := r.env.WatchChanges(kind)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for event := range watch.ResultChan() {
			if xr, ok := event.Object.(*unstructured.Unstructured); ok {
				r.observe(xr)
			}
		}
	}()
	r.env.T.Cleanup(func() {
		watch.Stop()
		<-done
	})
}

// measure calls do. It returns the delay until the XR has the value, and the duration of the call.
func (r *latencyRecorder) measure(name, value string, do func()) (effect, doing time.Duration) {
	r.env.T.Helper()
	at, began := r.register(name, value), time.Now()
	do()
	done := time.Now()
	select {
	case observedAt := <-at:
		return max(0, observedAt.Sub(done)), done.Sub(began)
	case <-time.After(framework.Timeout):
		r.env.T.Fatalf("%s does not show %s", name, value)
		return 0, 0
	}
}

// percentile returns the nearest-rank percentile.
func percentile(sorted []time.Duration, percent int) time.Duration {
	return sorted[max(0, (len(sorted)*percent+99)/100-1)].Round(time.Millisecond / 10)
}
