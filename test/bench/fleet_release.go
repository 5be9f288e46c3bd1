// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// measureRelease edits the shard's Compositions, and changes the setting while that edit reaches the
// XRs. The sample must have the delay at rest.
func (s *fleetShard) measureRelease(ctx context.Context, sample *fleetSample) error {
	ctx, stopObserver := context.WithCancel(ctx)
	defer stopObserver()
	observer, err := s.observe(ctx, s.kinds...)
	if err != nil {
		return err
	}
	s.releases++
	value := strconv.Itoa(s.releases)
	observer.expect(release, value)
	began := time.Now()
	if err := s.editCompositions(ctx, value); err != nil {
		return err
	}

	op := s.op
	var delays []time.Duration
	err = op.profileCPU(ctx, s.fleetName("release"), func() (err error) {
		delays, err = s.timeChangesDuringRelease(ctx, observer)
		return err
	})
	if err != nil {
		return err
	}
	delay := quantile(delays, 50)
	s.figure(op.build, s.fleetName("release_changes"), float64(len(delays)), "changes")
	s.figure(op.build, s.fleetName("release_change_delay"), milliseconds(delay), "ms")
	s.figure(op.build, s.fleetName("release_change_delay_max"), milliseconds(slices.Max(delays)), "ms")
	s.figure(op.build, s.fleetName("release_change_delay_ratio_to_rest"), delay.Seconds()/sample.changeDelay.Seconds(), "ratio")

	// Unlike the observer's wait, this one has no fixed timeout, which a large fleet would exceed.
	if err := op.waitMetrics(ctx, batchInterval, "the release", func(metrics) bool { return observer.count() == s.created }); err != nil {
		return err
	}
	latencies, err := observer.latencies(ctx, began, s.created)
	if err != nil {
		return err
	}
	s.figure(op.build, s.fleetName("release"), slices.Max(latencies).Seconds(), "s")
	if err := op.waitOnlyPeriodic(ctx); err != nil {
		return err
	}
	_, err = s.reportMemory(ctx, "released")
	return err
}

// editCompositions sets the release in the input of each Composition's step.
func (s *fleetShard) editCompositions(ctx context.Context, value string) error {
	patch := fmt.Appendf(nil, `[{"op": "add", "path": "/spec/pipeline/0/input",
		"value": {"apiVersion": "%s/v1", "kind": "Input", %q: %q}}]`, group, release, value)
	return s.each(len(s.kinds), func(_ string, i int) error {
		composition := &v1.Composition{ObjectMeta: metav1.ObjectMeta{Name: strings.ToLower(s.kinds[i].kind)}}
		if err := s.Admin.Patch(ctx, composition, client.RawPatch(types.JSONPatchType, patch)); err != nil {
			return fmt.Errorf("cannot edit Composition %s: %w", composition.Name, err)
		}
		return nil
	})
}

// timeChangesDuringRelease returns the sorted delays of at least one change of the setting. It
// starts no further change once all XRs show the release, because that would measure a fleet at rest.
func (s *fleetShard) timeChangesDuringRelease(ctx context.Context, released *statusObserver) ([]time.Duration, error) {
	// The operator creates a revision before it enqueues the XRs.
	if err := eventually(ctx, "the release to reach an XR", func() (bool, error) { return released.count() > 0, nil }); err != nil {
		return nil, err
	}
	var delays []time.Duration
	for range s.rounds {
		delay, err := s.timeChange(ctx, setting, min(settingXRs, s.created))
		if err != nil {
			return nil, err
		}
		delays = append(delays, delay)
		if err := sleep(ctx, settingInterval); err != nil {
			return nil, err
		}
		if released.count() == s.created {
			break
		}
	}
	slices.Sort(delays)
	return delays, nil
}
