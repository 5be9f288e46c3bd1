// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// trial measures one subject.
type trial struct {
	*environment
	*options

	subject  *subject
	process  *process
	observer *statusObserver
	results  results
	// took holds the sorted latencies of each change, keyed by ConfigMap name.
	took map[string][][]time.Duration
}

// startTrial starts a subject and creates its objects.
func (env *environment) startTrial(ctx context.Context, s *subject, o options) (*trial, error) {
	t := &trial{environment: env, options: &o, subject: s, took: map[string][][]time.Duration{}}
	var err error
	if t.process, err = s.start(ctx); err != nil {
		return nil, err
	}
	if err := env.populate(ctx, s, o.xrs); err != nil {
		return t, err
	}
	t.observer, err = env.observe(ctx, s)
	return t, err
}

// withLog appends the tail of the subject's log to err.
func (t *trial) withLog(err error) error {
	return fmt.Errorf("%s: %w\nits log ends with:\n%s", t.subject.name, err, t.process.logTail())
}

// A stage is one step of a trial. Every subject completes it before the next stage starts.
type stage func(*trial, context.Context) error

// propagationStages measures only the propagation of a change to one XR.
func propagationStages() []stage {
	return append([]stage{(*trial).warmUp}, propagationTurns("1", 5, 20)...)
}

// allStages returns all measurements in order.
func allStages() []stage {
	return slices.Concat(propagationStages(), propagationTurns("100", 5, 2), propagationTurns("all", 9, 1),
		[]stage{(*trial).measureFieldChange, (*trial).measureNoop, (*trial).measureSteadyState, (*trial).measureRestarts})
}

// propagationTurns splits a measurement into alternating turns, so that drift in machine speed
// affects both subjects equally.
func propagationTurns(suffix string, turns, rounds int) []stage {
	var out []stage
	for _, by := range []string{"name", "label"} {
		requirement := map[string]string{"name": "named-", "label": byLabel}[by] + suffix
		for range turns {
			out = append(out, func(t *trial, ctx context.Context) error { return t.measurePropagation(ctx, requirement, rounds) })
		}
		out = append(out, func(t *trial, _ context.Context) error { t.reportPropagation(requirement, by); return nil })
	}
	return out
}

// warmUp waits until all objects have been reconciled.
func (t *trial) warmUp(ctx context.Context) error {
	const requirement = byLabel + "all"
	for range 2 { // the second change reaches objects that missed the first
		value, _, err := t.changeAndExpect(ctx, requirement)
		if err != nil {
			return err
		}
		if _, err := t.observer.latencies(ctx, time.Now(), t.xrs); err != nil {
			return fmt.Errorf("%w: value %s", err, value)
		}
	}
	_, err := t.waitIdle(ctx)
	return err
}

// changeAndExpect updates a ConfigMap and makes the observer expect the new value.
func (t *trial) changeAndExpect(ctx context.Context, requirement string) (value string, at time.Time, err error) {
	t.observer.expect(requirement, strconv.Itoa(t.value+1))
	return t.change(ctx, t.subject, requirement)
}

// measurePropagation records the propagation latencies of several changes.
func (t *trial) measurePropagation(ctx context.Context, requirement string, rounds int) error {
	for range rounds {
		took, err := t.propagate(ctx, requirement, required(t.xrs)[requirement])
		if err != nil {
			return err
		}
		t.took[requirement] = append(t.took[requirement], took)
	}
	_, err := t.waitIdle(ctx)
	return err
}

// reportPropagation adds the latency percentiles to the results.
func (t *trial) reportPropagation(requirement, by string) {
	var lasts []time.Duration
	for _, took := range t.took[requirement] {
		lasts = append(lasts, took[len(took)-1])
	}
	all := slices.Concat(t.took[requirement]...)
	slices.Sort(all)
	slices.Sort(lasts)
	count := required(t.xrs)[requirement]
	name := fmt.Sprintf("propagation_%d", count)
	if by == "label" {
		name += "_by_label"
	}
	description := fmt.Sprintf("propagation to %d dependents by %s: ", count, by)
	t.add(name, description+"p50", "ms", milliseconds(quantile(all, 50)))
	t.add(name+"_p99", description+"p99", "ms", milliseconds(quantile(all, 99)))
	if count > 1 {
		t.add(name+"_last", description+"last", "ms", milliseconds(quantile(lasts, 50)))
	}
}

// propagate returns each dependent's latency for one change. It lets the previous change finish
// first so that changes do not overlap.
func (t *trial) propagate(ctx context.Context, requirement string, count int) ([]time.Duration, error) {
	if count > 1 {
		if _, err := t.waitIdle(ctx); err != nil {
			return nil, err
		}
	}
	_, at, err := t.changeAndExpect(ctx, requirement)
	if err != nil {
		return nil, err
	}
	return t.observer.latencies(ctx, at, count)
}

// measureFieldChange measures the cost per XR of changing one field.
func (t *trial) measureFieldChange(ctx context.Context) error {
	for _, c := range []struct{ requirement, name, description string }{
		{"named-100", "change", "status field change: "},
		{size, "composed_change", "composed field change: "},
	} {
		count := float64(required(t.xrs)[c.requirement])
		change := func() error {
			if _, _, err := t.change(ctx, t.subject, c.requirement); err != nil {
				return err
			}
			_, err := t.waitIdle(ctx)
			return err
		}
		used, err := t.measureUsage(t.subject, t.process, change)
		if err != nil {
			return err
		}
		t.add(c.name+"_writes", c.description+"writes per XR", "writes", float64(used.writes)/count)
		t.add(c.name+"_api_requests", c.description+"API requests per XR", "requests", float64(used.requests)/count)
		t.add(c.name+"_function_calls", c.description+"function calls per XR", "calls", float64(used.calls)/count)
		t.add(c.name+"_cpu", c.description+"CPU per XR", "ms", milliseconds(used.cpu)/count)
	}
	return nil
}

// measureNoop measures the cost of a reconcile that changes nothing.
func (t *trial) measureNoop(ctx context.Context) error {
	const seconds = 30
	count := min(noopXRs, t.xrs)
	if err := t.patch(ctx, count, `{"metadata":{"annotations":{"`+pollInterval+`":"1s"}}}`); err != nil {
		return err
	}
	if err := sleep(ctx, 3*time.Second); err != nil {
		return err
	}
	used, err := t.measureUsage(t.subject, t.process, func() error { return sleep(ctx, seconds*time.Second) })
	if err != nil {
		return err
	}
	const description = "no-op reconcile: "
	reconciles := float64(count * seconds)
	t.add("noop_api_requests", description+"API requests", "requests", float64(used.requests-used.reconnects)/reconciles)
	t.add("noop_watch_reconnects", description+"unrelated checks before watch reconnects", "requests", float64(used.reconnects))
	t.add("noop_function_calls", description+"function calls", "calls", float64(used.calls)/reconciles)
	t.add("noop_cpu", description+"CPU", "ms", milliseconds(used.cpu)/reconciles)
	if err := t.patch(ctx, count, `{"metadata":{"annotations":{"`+pollInterval+`":null}}}`); err != nil {
		return err
	}
	_, err = t.waitIdle(ctx)
	return err
}

// patch patches the first count objects of the subject.
func (t *trial) patch(ctx context.Context, count int, patch string) error {
	return t.each(count, func(name string, _ int) error {
		_, err := t.objects(t.subject).Patch(ctx, name, types.MergePatchType, []byte(patch), metav1.PatchOptions{})
		return err
	})
}

// cooldown is how long the Go runtime needs to collect garbage and release memory after load.
const cooldown = 5 * time.Minute

// measureSteadyState measures the cost of an idle subject after the cooldown.
func (t *trial) measureSteadyState(ctx context.Context) error {
	if err := sleep(ctx, time.Until(t.lastCall.Add(cooldown))); err != nil {
		return err
	}
	used, err := t.measureUsage(t.subject, t.process, func() error { return sleep(ctx, t.steady) })
	if err != nil {
		return err
	}
	memory, err := t.process.memory()
	const description = "steady state, per minute: "
	t.add("steady_api_requests", description+"API requests", "requests", float64(used.requests)/t.steady.Minutes())
	t.add("steady_function_calls", description+"function calls", "calls", float64(used.calls)/t.steady.Minutes())
	t.add("steady_cpu", description+"CPU", "s", used.cpu.Seconds()/t.steady.Minutes())
	t.add("memory", "steady-state memory", "MiB", memory)
	return err
}

// measureRestarts measures the time to reconcile all XRs after a restart. It reports a median
// because single samples are noisy.
func (t *trial) measureRestarts(ctx context.Context) error {
	const times = 7
	var took []time.Duration
	var all usage
	for range times {
		length, used, err := t.restart(ctx)
		if err != nil {
			return err
		}
		took, all = append(took, length), all.plus(used)
	}
	slices.Sort(took)
	const description = "a restart: "
	t.add("restart", description+"time to reconcile all XRs", "s", quantile(took, 50).Seconds())
	t.add("restart_writes", description+"writes", "writes", float64(all.writes)/times)
	t.add("restart_api_requests", description+"API requests", "requests", float64(all.requests)/times)
	t.add("restart_function_calls", description+"function calls per XR", "calls", float64(all.calls)/times/float64(t.xrs))
	t.add("restart_cpu", description+"CPU", "s", all.cpu.Seconds()/times)
	return nil
}

func (t *trial) restart(ctx context.Context) (took time.Duration, used usage, err error) {
	if err := t.process.stop(); err != nil {
		return 0, usage{}, err
	}
	began := time.Now()
	if t.process, err = t.subject.start(ctx); err != nil {
		return 0, usage{}, err
	}
	used, err = t.measureUsage(t.subject, t.process, func() error {
		err := eventually(ctx, "each object to be reconciled", func() (bool, error) { return t.function.TotalCalls() >= t.xrs, nil })
		if err != nil {
			return err
		}
		last, err := t.waitIdle(ctx)
		took = last.Sub(began)
		return err
	})
	return took, used, err
}

// sleep waits for the duration or until ctx is canceled.
func sleep(ctx context.Context, length time.Duration) error {
	select {
	case <-time.After(length):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func milliseconds(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// quantile returns a percentile of the sorted durations.
func quantile(sorted []time.Duration, percent int) time.Duration {
	return sorted[min(len(sorted)*percent/100, len(sorted)-1)]
}
