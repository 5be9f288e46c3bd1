// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/client-go/rest"
)

// fleetSample holds the measurements at one fleet size.
type fleetSample struct {
	xrs       int
	composed  memorySample // of the process that grew the fleet to this size
	restarted memorySample
	// restart is the time from starting the process until it has reconciled every XR.
	restart, restartCPU time.Duration
}

func (s fleetSample) peak() float64 { return max(s.composed.peak, s.restarted.peak) }

// measureFleet grows one fleet with the current build, and restarts the operator at each size. The
// restarted process composes the next increment. Composing dominates the duration, so the earlier
// build is only started against the complete fleet.
func (r *scaleRun) measureFleet(ctx context.Context) error {
	samples := make([]fleetSample, len(r.fleetSizes))
	for i := range len(samples) + 1 {
		err := r.withOperator(ctx, r.builds[0], r.config, func(op *monitoredOperator) error {
			if i > 0 {
				if err := r.measureRestart(ctx, op, &samples[i-1]); err != nil {
					return err
				}
				// Written at every size, so that an interrupted run leaves its results.
				if err := writeSizing(r.out, r.fleetWidth, samples[:i]); err != nil {
					return err
				}
			}
			if i == len(samples) {
				return nil
			}
			samples[i].xrs = r.fleetSizes[i]
			return r.measureGrowth(ctx, op, &samples[i])
		})
		if err != nil {
			return err
		}
	}
	if len(r.builds) == 1 {
		return nil
	}
	return r.withOperator(ctx, r.builds[1], r.config, func(op *monitoredOperator) error {
		return r.measureRestart(ctx, op, &fleetSample{xrs: r.created})
	})
}

// fleetName qualifies the name of a figure or profile with the fleet's current size.
func (r *scaleRun) fleetName(name string) string {
	return fmt.Sprintf("%s_%dx%d", name, r.created, r.fleetWidth)
}

func (r *scaleRun) measureGrowth(ctx context.Context, op *monitoredOperator, s *fleetSample) (err error) {
	began, added := time.Now(), s.xrs-r.created
	if err := r.growTo(ctx, op, s.xrs, r.fleetWidth); err != nil {
		return err
	}
	r.figure(op.build, r.fleetName("compose_rate"), float64(added)/time.Since(began).Seconds(), "XRs/s")
	if s.composed, err = r.reportMemory(ctx, op, "composed"); err != nil {
		return err
	}
	client, err := rest.HTTPClientFor(r.config)
	if err != nil {
		return err
	}
	server, _, err := rest.DefaultServerUrlFor(r.config)
	if err != nil {
		return err
	}
	var m metrics
	if m, err = httpGet(ctx, client, server.JoinPath("metrics").String()); err != nil {
		return err
	}
	r.figure(op.build, r.fleetName("etcd_size"), m.sum("apiserver_storage_size_bytes", "")/bytesPerMiB, "MiB")
	r.figure(op.build, r.fleetName("apiserver_memory"), m.sum("process_resident_memory_bytes", "")/bytesPerMiB, "MiB")
	return nil
}

func (r *scaleRun) measureRestart(ctx context.Context, op *monitoredOperator, s *fleetSample) error {
	err := op.profileCPU(ctx, r.fleetName("restarted"), func() error {
		if err := op.waitTracked(ctx, s.xrs, r.fleetWidth); err != nil {
			return err
		}
		s.restart = time.Since(op.started)
		return op.waitIdle(ctx)
	})
	cpu, cpuErr := op.cpu()
	m, scrapeErr := op.scrape(ctx)
	if err := errors.Join(err, cpuErr, scrapeErr); err != nil {
		return err
	}
	s.restartCPU = cpu
	r.figure(op.build, r.fleetName("restart"), s.restart.Seconds(), "s")
	r.figure(op.build, r.fleetName("restart_cpu"), cpu.Seconds(), "s")
	// The restart times of two builds are comparable only if neither rewrites the fleet.
	r.figure(op.build, r.fleetName("restart_applies"), m.sum("crosswatch_api_requests_total", `reason="apply"`), "requests")
	s.restarted, err = r.reportMemory(ctx, op, "restarted")
	return err
}

func (r *scaleRun) reportMemory(ctx context.Context, op *monitoredOperator, phase string) (memorySample, error) {
	name := r.fleetName(phase)
	sample, err := op.sampleMemory(ctx, name)
	if err != nil {
		return sample, err
	}
	r.figure(op.build, "memory_"+name, sample.resident, "MiB")
	r.figure(op.build, "memory_peak_"+name, sample.peak, "MiB")
	r.figure(op.build, "live_heap_"+name, sample.liveHeap, "MiB")
	return sample, nil
}
