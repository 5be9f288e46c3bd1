// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package operator

import (
	"errors"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/scripted"
	"github.com/crosswatch-io/crosswatch/test/framework/opstest"
)

// More slow calls than the function's concurrency limit must not use up attempts.
func TestThrottlingIsNotAFailure(t *testing.T) {
	const count = 12
	f := newOperationFixture(t)
	f.StartOperator(func(o *app.Options, _ *rest.Config) { o.MaxConcurrentReconciles = 8 })
	release := f.BlockCalls()
	rejected := func() float64 {
		return framework.Metric(t, "controller_runtime_reconcile_total", map[string]string{"controller": "ops/operation.ops.crossplane.io", "result": "requeue_after"})
	}
	before := rejected()
	var all []object
	for i := range count {
		all = append(all, f.CreateKind("Operation", strconv.Itoa(i), "retryLimit: 1", opstest.Steps(opstest.PlainStep)))
	}
	f.Eventually("a throttled attempt", func() (bool, string) { return rejected() > before, "" })
	release()
	for _, op := range all {
		f.WaitSucceeded(op)
	}
	f.Expect("calls", f.Function.TotalCalls(), count)
}

func TestOperationBackoff(t *testing.T) {
	f := newOperationFixture(t)
	first := f.StartOperator()
	times := make(chan time.Time, 100)
	f.Function.Handle(func(req request) (response, error) {
		times <- time.Now()
		return scripted.Handle(req)
	})
	failed := func() float64 {
		return framework.Metric(t, "crosswatch_operation_attempts_total", map[string]string{"result": "failed"})
	}
	before := failed()
	op := f.CreateKind("Operation", "op", "retryLimit: 3", opstest.Steps(opstest.Step("one", opstest.DesireConfigMap("a")+", "+opstest.Fatal, "")))
	f.WaitFailed(op)
	if len(times) != 3 {
		t.Fatalf("got %d calls, want 3", len(times))
	}
	if a, b, c := <-times, <-times, <-times; b.Sub(a) < time.Second || c.Sub(b) < 2*time.Second {
		t.Errorf("the calls were only %s and %s apart", b.Sub(a), c.Sub(b))
	}
	f.Expect("failed Operations", failed()-before, 1)

	first.Stop()
	f.Patch(op, "spec: {retryLimit: 10}")
	f.StartOperator()
	f.WaitFailed(f.CreateKind("Operation", "marker", "retryLimit: 0", opstest.Steps(opstest.PlainStep)))
	f.Settle()
	f.Expect("calls", f.Function.TotalCalls(), 3)
	f.Expect("failures", f.Field(op, "status", "failures"), 3)
	f.Expect("Synced", f.Condition(op, "Synced")["status"], "True")
	f.Expect("applied", f.Field(f.ConfigMap("a", nil, nil), "data"), nil)
}

func TestResultSurvivesEditAndFailedWrite(t *testing.T) {
	f := newOperationFixture(t)
	var writes atomic.Int32
	f.StartOperator(framework.RetryAfter(10*time.Millisecond), intercept(func(next http.RoundTripper, req *http.Request) (*http.Response, error) {
		if req.Method == http.MethodPatch && strings.HasSuffix(req.URL.Path, f.Namespace+"-op/status") && writes.Add(1) <= 2 {
			return nil, errors.New("injected failure")
		}
		return next.RoundTrip(req)
	}))
	release := f.BlockCalls()
	op := f.CreateKind("Operation", "op", opstest.Steps(opstest.PlainStep))
	f.WaitCalls(1)
	f.Expect("Succeeded during the call", f.Condition(op, "Succeeded")["reason"], "PipelineRunning")
	f.SetPaused(op, true)
	release()
	f.WaitSucceeded(op)
	f.Expect("writes and calls", []any{writes.Load(), f.Function.TotalCalls()}, "[3 1]")
}
