// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package composite

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// storm continuously updates an object that many XRs require, and measures the latency of unrelated
// XRs.
type storm struct {
	*testEnv

	dependents int
	unrelated  []string // names of unrelated XRs of both kinds, and of their ConfigMaps
	samples    int      // number of latency samples per phase

	functions *functions.Server
	inFlight  inFlight
	latency   *latencyRecorder
}

// inFlight counts concurrent function calls.
type inFlight struct {
	mu    sync.Mutex
	calls map[types.NamespacedName]int // by XR; names are unique across kinds
	peak  int                          // maximum for a single XR
}

func (f *inFlight) call(xr types.NamespacedName, call func()) {
	f.count(xr, 1)
	defer f.count(xr, -1)
	call()
}

func (f *inFlight) count(xr types.NamespacedName, more int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.calls[xr] += more
	f.peak = max(f.peak, f.calls[xr])
}

func (f *inFlight) highest() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.peak
}

// newStorm creates the XRs and waits until the operator has settled.
func newStorm(t *testing.T, dependents, unrelated, samples int) *storm {
	t.Helper()
	s := &storm{
		testEnv: newEnv(t), dependents: dependents, samples: samples,
		inFlight: inFlight{calls: map[types.NamespacedName]int{}},
	}
	s.latency = newLatencyRecorder(s.testEnv)
	s.StartOperator(framework.ExactCounts)
	s.functions = s.ServeFunction("show", func(req *fnv1.RunFunctionRequest) (rsp *fnv1.RunFunctionResponse, err error) {
		s.inFlight.call(functions.XR(req), func() { rsp = show(req) })
		return rsp, nil
	})
	same, another := s.SharedKind(framework.Sample), s.SharedKind(framework.Bystander)
	s.CreateComposition(same, framework.Step("show", nil))
	s.CreateComposition(another, framework.Step("show", nil))
	for i := range unrelated {
		s.unrelated = append(s.unrelated, "same-"+strconv.Itoa(dependents+i), "another-"+strconv.Itoa(i))
	}
	for _, name := range append([]string{hot}, s.unrelated...) {
		s.setValue(name, "0")
	}
	xrSets := []*framework.XRSet{
		s.CreateXRs(same, "same", dependents+unrelated, func(i int) map[string]any {
			if i < dependents {
				return map[string]any{"settings": hot}
			}
			return map[string]any{"settings": "same-" + strconv.Itoa(i), "show": true}
		}),
		s.CreateXRs(another, "another", unrelated, func(i int) map[string]any {
			return map[string]any{"settings": "another-" + strconv.Itoa(i), "show": true}
		}),
	}
	for _, c := range xrSets {
		c.WaitReady()
		s.latency.watch(c.Kind)
	}
	s.Settle()
	return s
}

// hot is the name of the continuously updated ConfigMap.
const hot = "hot"

// show requires the ConfigMap named by spec.settings, and copies its value to the status if
// spec.show is set.
func show(req *fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
	rsp := respond.To(req)
	respond.Ready(rsp, fnv1.Ready_READY_TRUE)
	spec, _ := respond.Observed(req)["spec"].(map[string]any)
	name, _ := spec["settings"].(string)
	respond.Require(rsp, "settings", framework.ConfigMapSelector(functions.XR(req).Namespace, name))
	if found, requested := respond.Required(req, "settings"); requested && spec["show"] == true {
		respond.Status(rsp, map[string]any{"value": framework.Value(found)})
	}
	return rsp
}

// latencies updates the ConfigMap of each unrelated XR in turn, and returns the sorted latencies by
// kind.
func (s *storm) latencies(round string) map[string][]time.Duration {
	s.T.Helper()
	took := map[string][]time.Duration{}
	for i := range s.samples {
		name := s.unrelated[i%len(s.unrelated)]
		next := round + "-" + strconv.Itoa(i)
		kind, _, _ := strings.Cut(name, "-")
		effect, _ := s.latency.measure(name, next, func() { s.setValue(name, next) })
		took[kind] = append(took[kind], effect)
	}
	for _, all := range took {
		slices.Sort(all)
	}
	return took
}

// startUpdates updates the hot ConfigMap in a loop. stop returns the number of updates.
func (s *storm) startUpdates() (stop func() int) {
	s.T.Helper()
	ctx, cancel := context.WithCancel(s.T.Context())
	changes := make(chan int)
	go func() {
		n := 0
		for ctx.Err() == nil {
			n++
			s.setValue(hot, strconv.Itoa(n))
		}
		changes <- n
	}()
	return func() int {
		cancel()
		return <-changes
	}
}

// rates holds a snapshot of the operator's counters, or their rates per second.
type rates struct {
	since                            time.Time
	reconciles, calls, api, enqueued float64
}

func (s *storm) rates() rates {
	return rates{
		since:      time.Now(),
		reconciles: framework.Metric(s.T, "crosswatch_reconciles_total", nil),
		calls:      framework.Metric(s.T, "function_run_function_response_total", nil),
		api:        framework.Metric(s.T, "crosswatch_api_requests_total", map[string]string{"!reason": "lease"}),
		enqueued:   framework.Metric(s.T, "circuit_breaker_events_total", nil),
	}
}

// perSecond returns the rates since an earlier snapshot.
func (s *storm) perSecond(then rates) rates {
	now := s.rates()
	per := now.since.Sub(then.since).Seconds()
	return rates{
		reconciles: (now.reconciles - then.reconciles) / per,
		calls:      (now.calls - then.calls) / per,
		api:        (now.api - then.api) / per,
		enqueued:   (now.enqueued - then.enqueued) / per,
	}
}

func (r rates) String() string {
	return fmt.Sprintf("enqueued %.0f/s, reconciles %.0f/s, function calls %.0f/s, API requests %.0f/s", r.enqueued, r.reconciles, r.calls, r.api)
}

// sampleQueueDepth polls the kind's work queue depth. stop returns the maximum.
func (s *storm) sampleQueueDepth(kind string) (stop func() float64) {
	s.T.Helper()
	labels := map[string]string{"controller": "composite/" + strings.ToLower(kind) + "s." + framework.Group}
	ctx, cancel := context.WithCancel(s.T.Context())
	most := make(chan float64)
	go func() {
		highest := 0.0
		ticker := time.NewTicker(50 * time.Millisecond)
		defer ticker.Stop()
		for ctx.Err() == nil {
			highest = max(highest, framework.Metric(s.T, "workqueue_depth", labels))
			select {
			case <-ticker.C:
			case <-ctx.Done():
			}
		}
		most <- highest
	}()
	return func() float64 {
		cancel()
		return <-most
	}
}

// allReceived reports whether the latest request for every dependent contains the value.
func (s *storm) allReceived(last string) (bool, string) {
	for i := range s.dependents {
		calls := s.functions.Requests(types.NamespacedName{Namespace: s.Namespace, Name: "same-" + strconv.Itoa(i)})
		seen := "nothing"
		if len(calls) > 0 {
			found, _ := respond.Required(calls[len(calls)-1], "settings")
			seen = framework.Value(found)
		}
		if seen != last {
			return false, fmt.Sprintf("same-%d last saw %s", i, seen)
		}
	}
	return true, ""
}

// An event storm must not starve unrelated XRs. Each XR is queued at most once and is never
// reconciled concurrently.
func TestSoakStorm(t *testing.T) {
	if os.Getenv("SOAK") == "" {
		t.Skip("set SOAK, or run make test-soak")
	}
	const dependents, unrelated, samples = 1000, 50, 500
	s := newStorm(t, dependents, unrelated, samples)
	quiet := s.latencies("quiet")

	before, start := s.rates(), time.Now()
	stopPending, stop := s.sampleQueueDepth(framework.Sample), s.startUpdates()
	stormy := s.latencies("stormy")
	during := s.perSecond(before)
	changes, pending, atOnce, took := stop(), stopPending(), s.inFlight.highest(), time.Since(start)

	t.Logf("%d dependents, %d changes in %s: %.0f/s", dependents, changes, took.Round(time.Millisecond), float64(changes)/took.Seconds())
	t.Logf("during the storm: %s; peak queue depth %.0f, peak concurrent calls per XR %d", during, pending, atOnce)
	s.compare(quiet, stormy)
	if atOnce != 1 {
		t.Errorf("an XR had %d concurrent function calls", atOnce)
	}
	if pending > float64(dependents+unrelated) {
		t.Errorf("%.0f of %d XRs were waiting", pending, dependents+unrelated)
	}
	if during.calls > 1.2*during.reconciles+1 {
		t.Errorf("%.0f function calls/s for %.0f reconciles/s", during.calls, during.reconciles)
	}
	if per := float64(samples) / took.Seconds(); during.api > 6*per+1 {
		t.Errorf("%.0f API requests/s for %.0f changed XRs/s", during.api, per)
	}
	s.Eventually("every dependent to see the last change", func() (bool, string) { return s.allReceived(strconv.Itoa(changes)) })
}

// compare logs the latency of unrelated XRs. It fails if XRs that share the work queue with the
// storm are much slower than those of the other kind.
func (s *storm) compare(quiet, stormy map[string][]time.Duration) {
	s.T.Helper()
	for kind := range quiet {
		s.T.Logf("XRs of %s kind: quiet p50 %s p99 %s, during the storm p50 %s p99 %s", kind,
			percentile(quiet[kind], 50), percentile(quiet[kind], 99), percentile(stormy[kind], 50), percentile(stormy[kind], 99))
	}
	if same, another := percentile(stormy["same"], 50), percentile(stormy["another"], 50); same > 4*another {
		s.T.Errorf("median latency is %s for the storm's kind and %s for the other kind", same, another)
	}
}
