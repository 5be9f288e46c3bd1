// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/crosswatch-io/crosswatch/test/bench/comparison"
)

// largeXRLimit ends the wait for the XR of the chain or the wide workload.
const largeXRLimit = 2 * time.Minute

func (r *platformRun) measureChain(ctx context.Context) error {
	return r.measureLargeXR(ctx, comparison.Chain, r.chain, &r.result.Chain)
}

func (r *platformRun) measureWide(ctx context.Context) error {
	return r.measureLargeXR(ctx, comparison.Wide, r.width, &r.result.Wide)
}

// measureLargeXR creates an XR that composes ConfigMaps, and then pauses it. The XR and its
// Composition are named after the workload.
func (r *platformRun) measureLargeXR(ctx context.Context, name string, count int, result *comparison.Phase) error {
	if err := r.createFile(ctx, "test/bench/testdata/configmaps.yaml", "WORKLOAD", name, "COUNT", strconv.Itoa(count)); err != nil {
		return err
	}
	if _, err := r.waitNoRequests(ctx); err != nil {
		return err
	}
	var timedOut bool
	action := func(ctx context.Context) (time.Duration, error) {
		limited, cancel := context.WithTimeout(ctx, largeXRLimit)
		defer cancel()
		spec := map[string]any{size: name, "crossplane": map[string]any{"compositionRef": map[string]any{"name": name}}}
		took, err := r.timeUntilShown(limited, 1, size, name, func() error { return r.env.create(ctx, apps, name, spec) })
		if timedOut = err != nil && errors.Is(limited.Err(), context.DeadlineExceeded); timedOut {
			return largeXRLimit, r.pause(ctx, name)
		}
		return took, err
	}
	if err := r.runPhase(ctx, platformPhase{name: name, result: result, action: action, settle: r.waitQuiet}); err != nil {
		return err
	}
	result.TimedOut = timedOut
	return r.pause(ctx, name)
}
