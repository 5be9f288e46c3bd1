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
	action := func(limited context.Context) (time.Duration, error) {
		spec := map[string]any{size: name, "crossplane": map[string]any{"compositionRef": map[string]any{"name": name}}}
		took, err := r.timeUntilShown(limited, 1, size, name, func() error { return r.env.create(ctx, apps, name, spec) })
		if err != nil {
			return 0, errors.Join(err, r.pause(ctx, apps, name)) // The counts end at the limit.
		}
		return took, nil
	}
	if err := r.runPhase(ctx, platformPhase{name: name, result: result, action: action, settle: r.waitQuiet, limit: r.limit}); err != nil {
		return err
	}
	return r.pause(ctx, apps, name)
}
