// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/bench/comparison"
)

const (
	// exampleFunction names the Function of examples/scheduler.
	exampleFunction = "scheduler"
	clusterName     = "first"
	idleSamples     = 3
	minInterval     = 5 * time.Second
	// schedulerQuietPeriod is shorter than quietPeriod, because no provider causes later changes.
	schedulerQuietPeriod = time.Second
)

var (
	inference        = schema.GroupVersion{Group: "inference.example.org", Version: "v1alpha1"}
	modelDeployments = &subject{name: platformName, kind: "ModelDeployment", resource: inference.WithResource("modeldeployments")}
)

// A schedulerVariant modifies the scheduler workload. Crossplane can run only the zero value.
type schedulerVariant struct {
	example bool // whether the example's function replaces the template
	serial  bool
	policy  string        // one field of a WatchPolicy's spec, in YAML
	delay   time.Duration // how long that policy can delay a reconcile
}

var schedulerVariants = map[string]schedulerVariant{
	"":            {},
	"reactTo":     {policy: "reactTo: [.spec]"},
	"minInterval": {policy: "minInterval: " + minInterval.String(), delay: minInterval},
	"example":     {example: true},
	"serial":      {example: true, serial: true},
}

// schedulerRun measures XRs that each require all clusters and all replicas.
type schedulerRun struct {
	*platformRun
	schedulerVariant

	placements *statusObserver
	function   scraper // of the function that places replicas
}

func (r *platformRun) measureScheduler(ctx context.Context) error {
	s := &schedulerRun{platformRun: r, schedulerVariant: schedulerVariants[r.variant], function: r.functions[1]}
	if s.example {
		s.function = r.exampleFunction
		r.functions = []scraper{s.function} // No later workload calls the others.
	}
	if err := s.install(ctx); err != nil {
		return err
	}
	if err := s.createFleet(ctx); err != nil {
		return err
	}
	for _, p := range []platformPhase{
		{name: "first_cluster", result: &r.result.FirstCluster, action: s.addCluster},
		{name: "place_idle", result: &comparison.Phase{}, action: s.placeOnIdleFleet},
		{name: "arrivals", result: &r.result.Arrivals, action: s.placeInTurn},
		{name: "heartbeats", result: &r.result.Heartbeats, action: s.sendHeartbeats, mayBeSilent: true},
	} {
		p.limit = r.limit
		p.settle = s.settle
		if err := r.runPhase(ctx, p); err != nil {
			return err
		}
	}
	return r.pauseAll(ctx, modelDeployments)
}

func (s *schedulerRun) install(ctx context.Context) error {
	const example = "examples/scheduler/manifests/base/"
	composition := "test/bench/testdata/scheduler.yaml"
	if s.example {
		composition = example + "composition.yaml"
	}
	files := []string{
		"test/bench/testdata/scheduler-access.yaml", example + "inferencecluster.yaml", example + "modelreplica.yaml",
		example + "modeldeployment.yaml", composition,
	}
	if s.policy != "" {
		files = append(files, "test/bench/testdata/scheduler-policy.yaml")
	}
	replacements := []string{"SETTING: null", s.policy}
	if !s.serial {
		replacements = append(replacements, v1.ReconcileModeSerial, v1.ReconcileModeParallel)
	}
	for _, file := range files {
		if err := s.createFile(ctx, file, replacements...); err != nil {
			return err
		}
	}
	return s.env.waitServed(ctx, modelDeployments)
}

// createFleet creates the XRs, and waits until each has found that there is no cluster.
func (s *schedulerRun) createFleet(ctx context.Context) (err error) {
	if s.placements, err = s.env.observe(ctx, modelDeployments); err != nil {
		return err
	}
	s.placements.expectFunc("no placement", func(xr *unstructured.Unstructured) bool { return hasScheduled(xr, 0) })
	if _, err := s.placements.timeUntil(ctx, s.xrs, func() error {
		return s.env.each(s.xrs, func(name string, _ int) error { return s.createXR(ctx, name) })
	}); err != nil {
		return err
	}
	_, err = s.settle(ctx)
	return err
}

func hasScheduled(xr *unstructured.Unstructured, want int64) bool {
	scheduled, found, _ := unstructured.NestedInt64(xr.Object, "status", "scheduled")
	return found && scheduled == want
}

func (s *schedulerRun) createXR(ctx context.Context, name string) error {
	return s.env.create(ctx, modelDeployments, name, map[string]any{"replicas": 1, "gpusPerReplica": 1})
}

func (s *schedulerRun) settle(ctx context.Context) (bool, error) {
	return waitFunctionQuiet(ctx, s.function, schedulerQuietPeriod+s.delay, s.limit)
}

func (s *schedulerRun) addCluster(ctx context.Context) (time.Duration, error) {
	cluster := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"gpus": int64(s.xrs + idleSamples + comparison.Arrivals)}}}
	cluster.SetGroupVersionKind(inference.WithKind("InferenceCluster"))
	cluster.SetName(clusterName)
	cluster.SetLabels(map[string]string{"ready": "true"})
	s.placements.expectFunc("a placement", func(xr *unstructured.Unstructured) bool { return hasScheduled(xr, 1) })
	return s.placements.timeUntil(ctx, s.xrs, func() error { return s.createObjects(ctx, cluster) })
}

// placeOne creates an XR, and appends the time until it is placed to the samples.
func (s *schedulerRun) placeOne(ctx context.Context, name string, samples *[]float64) error {
	s.placements.expectFunc("a placement", func(xr *unstructured.Unstructured) bool { return xr.GetName() == name && hasScheduled(xr, 1) })
	took, err := s.placements.timeUntil(ctx, 1, func() error { return s.createXR(ctx, name) })
	if err == nil {
		*samples = append(*samples, milliseconds(took))
	}
	return err
}

func (s *schedulerRun) placeOnIdleFleet(ctx context.Context) (time.Duration, error) {
	started := time.Now()
	for i := range idleSamples {
		if i > 0 {
			if _, err := waitFunctionQuiet(ctx, s.function, schedulerQuietPeriod, quietLimit); err != nil {
				return 0, err
			}
		}
		if err := s.placeOne(ctx, "idle-"+strconv.Itoa(i), &s.result.PlaceIdle); err != nil {
			return 0, err
		}
	}
	return time.Since(started), nil
}

// placeInTurn creates each XR when the previous one is placed, and so during its fan-out.
func (s *schedulerRun) placeInTurn(ctx context.Context) (time.Duration, error) {
	started := time.Now()
	for i := range comparison.Arrivals {
		if err := s.placeOne(ctx, "new-"+strconv.Itoa(i), &s.result.PlaceInTurn); err != nil {
			return 0, err
		}
	}
	return time.Since(started), nil
}

// sendHeartbeats changes a field of the cluster that no function reads, once a second.
func (s *schedulerRun) sendHeartbeats(ctx context.Context) (time.Duration, error) {
	started := time.Now()
	for i := range comparison.Heartbeats {
		patch := fmt.Sprintf(`{"metadata":{"annotations":{"example.org/heartbeat":"%d"}}}`, i)
		err := s.patch(ctx, inference.WithResource("inferenceclusters"), clusterName, patch)
		if err := errors.Join(err, sleep(ctx, time.Second)); err != nil {
			return 0, err
		}
	}
	return time.Since(started), nil
}
