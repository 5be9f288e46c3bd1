// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package burst

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// A timeline has the changes at each millisecond.
type timeline map[int]Change

func every(period, count int, change Change) timeline {
	changes := timeline{}
	for i := range count {
		changes[i*period] = change
	}
	return changes
}

// reconciles returns the milliseconds at which an XR is reconciled during one minute. The reconcile
// before that has the given result. The others take no time and write nothing.
func reconciles(result Result, changes timeline) (at []int) {
	b, pending := &Burst{}, false
	b.Finish(start, result)
	for ms := range 60_000 {
		now := start.Add(time.Duration(ms) * time.Millisecond)
		if change, ok := changes[ms]; ok {
			b.Add(now, change)
			if pending = true; change == Ready {
				result.Unready--
			}
		}
		if pending && b.Wait(now, DefaultMaxDelay) == 0 {
			b.Start()
			b.Finish(now, Result{Unready: result.Unready})
			at, pending = append(at, ms), false
		}
	}
	return at
}

func TestReconcileTimes(t *testing.T) {
	creating := Result{Unready: 3}
	for name, tc := range map[string]struct {
		result  Result
		changes timeline
		want    []int
	}{
		"isolated changes":           {changes: every(200, 4, Ordinary), want: []int{0, 200, 400, 600}},
		"burst":                      {changes: every(20, 10, Ordinary), want: []int{0, 447}},
		"changes that never pause":   {changes: every(20, 600, Ordinary), want: []int{0, 5020, 10040, 12247}},
		"urgent change in a burst":   {changes: timeline{0: Ordinary, 10: Ordinary, 20: Urgent}, want: []int{0, 20}},
		"own writes":                 {Result{Writes: 2}, timeline{1: Ordinary, 2: Ordinary, 60: Ordinary}, []int{50, 60}},
		"write without an event":     {Result{Writes: 2}, timeline{500: Ordinary}, []int{500}},
		"revert":                     {Result{Writes: 2, Reverted: true}, timeline{1: Ordinary}, []int{1}},
		"progress of a ready XR":     {changes: timeline{7: Progress}, want: []int{7}},
		"slow provider":              {creating, every(2000, 4, Progress), []int{5000, 11000}},
		"last resource is ready":     {creating, timeline{0: Progress, 900: Ready, 2000: Ready, 3000: Ready}, []int{3000}},
		"isolated readiness":         {creating, timeline{0: Ready, 10000: Ready}, []int{0, 10000}},
		"other change in a creation": {creating, timeline{0: Progress, 1: Progress, 2000: Ordinary}, []int{2000}},
	} {
		t.Run(name, func(t *testing.T) {
			if got := reconciles(tc.result, tc.changes); !slices.Equal(got, tc.want) {
				t.Errorf("got reconciles at %v ms, want %v", got, tc.want)
			}
		})
	}
}

func TestEveryChangeIsReconciledWithinTheMaximumDelay(t *testing.T) {
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0))
		changes, maxGap := timeline{}, 1<<(3+random.IntN(10))
		for ms := 0; ms < 50_000; ms += 1 + random.IntN(maxGap) {
			changes[ms] = []Change{Progress, Ordinary, Ready}[random.Uint64N(1+seed%3)]
		}
		at := reconciles(Result{Writes: random.IntN(20), Unready: random.IntN(20)}, changes)
		for ms := range changes {
			if i, _ := slices.BinarySearch(at, ms); i == len(at) || time.Duration(at[i]-ms)*time.Millisecond > DefaultMaxDelay {
				t.Fatalf("seed %d: the change at %d ms is not reconciled in time: %v", seed, ms, at)
			}
		}
	}
}

// writes returns the milliseconds at which an XR writes during ten seconds. A reconcile takes duration
// milliseconds, and ends with one write if it read an external change. changesAt is given the time of the last write.
func writes(duration int, changesAt func(ms, written int) bool) (at []int) {
	b, pending, next, running, written, end := &Burst{}, false, Result{}, Result{}, -1000, -1
	for ms := range 10_000 {
		now := start.Add(time.Duration(ms) * time.Millisecond)
		if ms == end {
			if b.Finish(now, running); running.Writes > 0 {
				b.Add(now, Ordinary)
				at, written, pending = append(at, ms), ms, true
			}
		}
		if ms == 0 || changesAt(ms, written) {
			b.Add(now, Ordinary)
			pending, next.Writes = true, 1
		}
		if ms >= end && pending && b.Wait(now, DefaultMaxDelay) == 0 {
			b.Start()
			pending, running, next, end = false, next, Result{}, ms+duration
		}
	}
	return at
}

func TestClientThatWaitsForEachResultIsRarelyDelayed(t *testing.T) {
	const duration = 10
	for reaction := range 25 {
		at, delayed := writes(duration, func(ms, written int) bool { return ms == written+reaction }), 0
		for i := 1; i < len(at); i++ {
			if at[i]-at[i-1] > reaction+duration {
				delayed++
			}
		}
		if delayed >= len(at)/10 {
			t.Errorf("replies after %d ms: %d of %d were delayed, want less than a tenth", reaction, delayed, len(at))
		}
	}
}

func TestIndependentChangesDoNotKeepPassingForReplies(t *testing.T) {
	for period := 1; period <= 120; period += 7 {
		for duration := 1; duration <= 130; duration += 9 {
			if at := writes(duration, func(ms, _ int) bool { return ms%period == 0 }); len(at) > 20 {
				t.Errorf("a change every %d ms, reconciles of %d ms: got %d writes, want at most 20", period, duration, len(at))
			}
		}
	}
}
