// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"time"
)

// propagationXRs is the number of objects that each subject reconciles.
const propagationXRs = 100

// runPropagation measures the operator and the baseline and prints a comparison. They alternate in
// each stage because machine speed varies over time.
func runPropagation(ctx context.Context) (err error) {
	env, err := newEnvironment(ctx, auditedPlane)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, env.close()) }()
	ctx, stopObservers := context.WithCancel(ctx)
	defer stopObservers()
	var trials []*trial
	for _, s := range []*subject{env.operator("bin/crosswatch"), env.baseline()} {
		t, err := env.startTrial(ctx, s)
		if t != nil {
			defer func() { _ = t.process.stop() }() // does not affect the results
		}
		if err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
		trials = append(trials, t)
	}
	for _, stage := range propagationStages() {
		for _, t := range trials {
			if err := stage(t, ctx); err != nil {
				return t.withLog(err)
			}
		}
	}
	report(os.Stdout, trials[0].results, trials[1].results)
	return nil
}

// trial measures one subject.
type trial struct {
	*environment

	subject  *subject
	process  *process
	observer *statusObserver
	results  results
	// took holds the latency of each change, keyed by ConfigMap name.
	took map[string][]time.Duration
}

// startTrial starts a subject and creates its objects.
func (env *environment) startTrial(ctx context.Context, s *subject) (*trial, error) {
	t := &trial{environment: env, subject: s, took: map[string][]time.Duration{}}
	var err error
	if t.process, err = s.start(ctx); err != nil {
		return nil, err
	}
	if err := env.populate(ctx, s, propagationXRs); err != nil {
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

// propagationStages splits each measurement into alternating turns, so that drift in machine speed
// affects both subjects equally.
func propagationStages() []stage {
	const turns = 5
	out := []stage{(*trial).warmUp}
	for _, m := range []struct{ requirement, figure, description string }{
		{"named-1", "propagation_1", "propagation by name"},
		{byLabel + "1", "propagation_1_by_label", "propagation by label"},
	} {
		for range turns {
			out = append(out, func(t *trial, ctx context.Context) error { return t.measureTurn(ctx, m.requirement) })
		}
		out = append(out, func(t *trial, _ context.Context) error {
			took := slices.Sorted(slices.Values(t.took[m.requirement]))
			t.add(m.figure, m.description+": p50", quantile(took, 50))
			t.add(m.figure+"_p99", m.description+": p99", quantile(took, 99))
			return nil
		})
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
		if _, err := t.observer.latencies(ctx, time.Now(), propagationXRs); err != nil {
			return fmt.Errorf("%w: value %s", err, value)
		}
	}
	return t.waitIdle(ctx)
}

// changeAndExpect updates a ConfigMap and makes the observer expect the new value.
func (t *trial) changeAndExpect(ctx context.Context, requirement string) (value string, at time.Time, err error) {
	t.observer.expect(requirement, strconv.Itoa(t.value+1))
	return t.change(ctx, t.subject, requirement)
}

// measureTurn records the latencies of several changes to a ConfigMap that has one dependent.
func (t *trial) measureTurn(ctx context.Context, requirement string) error {
	const changes = 20
	for range changes {
		_, at, err := t.changeAndExpect(ctx, requirement)
		if err != nil {
			return err
		}
		took, err := t.observer.latencies(ctx, at, 1)
		if err != nil {
			return err
		}
		t.took[requirement] = append(t.took[requirement], took...)
	}
	return t.waitIdle(ctx)
}

// waitIdle waits until function calls stop.
func (t *trial) waitIdle(ctx context.Context) error {
	const quiet = time.Second
	calls := t.function.TotalCalls()
	last := time.Now()
	return eventually(ctx, "function calls to stop", func() (bool, error) {
		if now := t.function.TotalCalls(); now != calls {
			calls = now
			last = time.Now()
		}
		return time.Since(last) > quiet, nil
	})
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
