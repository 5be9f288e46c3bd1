// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"
	"k8s.io/apimachinery/pkg/types"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/test/framework/fakefunction"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

func (f *cacheFixture) runStep(t *testing.T, s Step) *pipeline.StepResult {
	t.Helper()
	got, err := f.Run(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	s.From.(*cluster).tracker.Track(s.XR, nil, got.Requirements)
	return got
}

func TestSeedingDoesNotChangeResult(t *testing.T) {
	type (
		request  = *fnv1.RunFunctionRequest
		response = *fnv1.RunFunctionResponse
	)
	has := func(req request, name string) bool { return len(req.GetRequiredResources()[name].GetItems()) > 0 }
	count := func(req request, rsp response) {
		rsp.Context = contextOf(req.GetContext().GetFields()["n"].GetNumberValue() + 1)
	}
	// Each function requires "a", which is deleted after the second reconcile.
	for name, edit := range map[string]func(request, response){
		"ContextAccumulates": count,
		"FirstIterationWritesContext": func(req request, rsp response) {
			if len(req.GetRequiredResources()) == 0 {
				count(req, rsp)
			}
		},
		"StartsWritingContext": func(req request, rsp response) {
			if req.GetInput() != nil {
				count(req, rsp)
			}
		},
		"FirstIterationIsFatal": func(req request, rsp response) {
			if !has(req, "a") {
				rsp.Results = []*fnv1.Result{{Severity: fnv1.Severity_SEVERITY_FATAL}}
			}
		},
		"DerivedRequirementSustainsItself": func(req request, rsp response) {
			if has(req, "a") || has(req, "b") {
				rsp.Requirements.Resources["b"] = sample.ByName("ns", "b")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			fn := func(ctx context.Context, req request) (response, error) {
				rsp, err := withTTL(time.Hour, sample.Resources(map[string]*fnv1.ResourceSelector{"a": sample.ByName("ns", "a")}))(ctx, req)
				rsp.Context = req.GetContext()
				edit(req, rsp)
				return rsp, err
			}
			k, in := newCacheFixture(t, fn), newCluster(sample.ConfigMap("ns", "a", nil), sample.ConfigMap("ns", "b", nil))
			s := step(in)
			for i, change := range []func(){func() {}, func() {}, func() { in.remove("a") }, func() { s.Request.Input = contextOf(1) }} {
				change()
				fresh := s
				untracked := newCluster(in.objects...)
				fresh.From, fresh.Fetcher = untracked, untracked
				want, got := newCacheFixture(t, fn).runStep(t, fresh), k.runStep(t, s)
				if diff := cmp.Diff(want.Response, got.Response, protocmp.Transform()); diff != "" {
					t.Errorf("reconcile %d (-unseeded +got):\n%s", i, diff)
				}
			}
		})
	}
}

func TestCacheAndSeedInvalidation(t *testing.T) {
	const cacheHit, seededCall, unseededCalls = 0, 1, 2
	for name, tc := range map[string]struct {
		change func(*testing.T, *cacheFixture, *Step)
		calls  int
	}{
		"Unchanged":   {func(*testing.T, *cacheFixture, *Step) {}, cacheHit},
		"OtherXR":     {func(_ *testing.T, k *cacheFixture, _ *Step) { k.Forget("other") }, cacheHit},
		"Bypass":      {func(_ *testing.T, _ *cacheFixture, s *Step) { s.BypassCache = true }, seededCall},
		"Evicted":     {func(_ *testing.T, k *cacheFixture, s *Step) { k.Evict(s.UID) }, seededCall},
		"Deleted":     {func(_ *testing.T, k *cacheFixture, s *Step) { k.Forget(s.UID) }, unseededCalls},
		"Recreated":   {func(_ *testing.T, _ *cacheFixture, s *Step) { s.UID = "new" }, unseededCalls},
		"Composition": {func(_ *testing.T, _ *cacheFixture, s *Step) { s.Revision = "new" }, unseededCalls},
		"Function":    {func(_ *testing.T, k *cacheFixture, _ *Step) { k.installed.Revisions["f-1"].UID = "new" }, unseededCalls},
		"Superseded": {func(t *testing.T, k *cacheFixture, s *Step) {
			other := *s
			other.Request = &fnv1.RunFunctionRequest{Input: contextOf(1)}
			k.runStep(t, other)
		}, seededCall},
		"SupersededByUncacheable": {func(t *testing.T, k *cacheFixture, s *Step) {
			other := *s
			other.BypassCache = true
			k.fn.body = withTTL(0, sample.Resources(map[string]*fnv1.ResourceSelector{"a": sample.ByName("ns", "a")}))
			k.runStep(t, other)
		}, seededCall},
	} {
		t.Run(name, func(t *testing.T) {
			k := newCacheFixture(t, withTTL(time.Hour, sample.Resources(map[string]*fnv1.ResourceSelector{"a": sample.ByName("ns", "a")})))
			s := step(newCluster())
			k.runStep(t, s)
			tc.change(t, k, &s)
			before := k.calls()
			k.runStep(t, s)
			if got := k.calls() - before; got != tc.calls {
				t.Errorf("got %d calls, want %d", got, tc.calls)
			}
		})
	}
}

func TestJitterOnlyShortensTTL(t *testing.T) {
	for _, ttl := range []time.Duration{time.Nanosecond, time.Second, time.Minute, 61 * time.Second, 100 * time.Second, time.Hour} {
		k := newCacheFixture(t, withTTL(ttl, nil))
		for i := range 100 {
			k.advance(137 * time.Millisecond)
			s := step(newCluster())
			s.UID = types.UID(strconv.Itoa(i))
			if got := k.runStep(t, s).Expires.Sub(k.clock.Now()); got < ttl-ttl/10 || got > ttl {
				t.Errorf("got a TTL of %s, want %s to %s", got, ttl-ttl/10, ttl)
			}
		}
	}
}

func TestXRsThatRanTogetherSpreadOverBatches(t *testing.T) {
	const xrs, runs = 1000, 20
	batches := map[time.Duration]int{}
	for i := range xrs {
		at := time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)
		for range runs {
			at = batchedExpiry(at.Add(time.Duration(i)*time.Millisecond), time.Minute, types.UID(strconv.Itoa(i)))
		}
		batches[at.Sub(at.Truncate(time.Minute))]++
	}
	for offset, size := range batches {
		if offset%maxBatchInterval != 0 || size > xrs/7 {
			t.Errorf("%d XRs expire %s into the minute, want at most %d, at a multiple of %s", size, offset, xrs/7, maxBatchInterval)
		}
	}
}

func TestStepsOfOneRunExpireTogether(t *testing.T) {
	for later, want := range map[time.Duration]bool{time.Second: true, 30 * time.Second: false} {
		k := newCacheFixture(t, withTTL(time.Minute, nil))
		second := step(newCluster())
		second.Name, second.Expires = "second", k.run(t, newCluster()).Expires
		k.advance(later)
		if got := k.runStep(t, second).Expires.Equal(second.Expires); got != want {
			t.Errorf("a step that responds %s later expires with the first: got %t, want %t", later, got, want)
		}
	}
}

// An unset optional reference must not cost a dependency, nor the step's seeds.
func TestEmptyNameMatchesNothingAndIsSeeded(t *testing.T) {
	in := newCluster()
	runner := newRunner(t, &fakeCaller{body: fakefunction.Requires(sample.Resources(map[string]*fnv1.ResourceSelector{
		"absent": sample.ByName("ns", ""), "present": sample.ByName("ns", "a"),
	}))})
	for _, iterations := range []int{2, 1} {
		got, err := runner.Run(t.Context(), step(in))
		if err != nil {
			t.Fatal(err)
		}
		if got.Iterations != iterations || len(got.Requirements) != 1 || got.Requirements[0].Name != "present" {
			t.Errorf("got %d iterations and the requirements %v, want %d and only the named one", got.Iterations, got.Requirements, iterations)
		}
		in.tracker.Track(testXR, nil, got.Requirements)
	}
}
