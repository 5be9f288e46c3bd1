// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"time"

	"github.com/crosswatch-io/crosswatch/examples/scheduler/burst"
)

// burstTimeout limits the whole burst, including its cleanup.
const burstTimeout = 4 * waitTimeout

// runBurst shows that simultaneous deployments do not compete for the same GPUs. It runs when east
// and west are full and namespace research is empty, and deletes its objects afterwards.
func (s *scenario) runBurst(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, burstTimeout)
	defer cancel()
	b, err := burst.Start(ctx, s.client, "research")
	if err != nil {
		return err
	}
	for _, part := range []struct {
		change, result string
		do             func(context.Context) error
	}{
		{"20 deployments of 2 x 4 GPUs arrive at once for 4 new clusters of 16 GPUs.", "16 replicas are scheduled, 24 are unschedulable", b.Submit},
		{"A fifth cluster of 16 GPUs becomes ready.", "4 more replicas are scheduled", b.AddCluster},
	} {
		took, err := s.printer.step(part.change, part.result, func() (time.Duration, error) {
			start := time.Now()
			if err := part.do(ctx); err != nil {
				return 0, err
			}
			err := b.WaitFull(ctx)
			return time.Since(start), err
		})
		if err != nil {
			return err
		}
		s.steps = append(s.steps, step{change: part.change, result: part.result, took: took})
	}
	if err := b.Finish(ctx); err != nil {
		return err
	}
	s.printer.line("  A watch on the replicas saw at most %d GPUs in use on one cluster, and %d evictions.", b.PeakGPUs, b.Evictions)
	return b.Check()
}
