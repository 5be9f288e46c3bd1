// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
)

// quietTime is how long the replicas must be unchanged before a measurement starts.
const quietTime = 150 * time.Millisecond

// measureRounds repeatedly measures how soon a replica moves to a cluster that becomes ready.
func (d *demo) measureRounds(ctx context.Context) error {
	if d.rounds == 0 {
		return nil
	}
	fmt.Printf("Repeating this %d times...\n", d.rounds)
	for range d.rounds {
		if _, err := d.latency(ctx, d.setWestReady(false), "chat-1", ""); err != nil {
			return err
		}
		if err := d.expect("modeldeployments", deploymentPath, counts{chatWaits: 1})(ctx); err != nil {
			return err
		}
		took, err := d.latency(ctx, d.setWestReady(true), "chat-1", "west")
		if err != nil {
			return err
		}
		d.latencies = append(d.latencies, took)
	}
	fmt.Println("Milliseconds:", d.latencies.list())
	return nil
}

func (d *demo) showLatency(change action, replica, cluster string) action {
	return func(ctx context.Context) error {
		took, err := d.latency(ctx, change, replica, cluster)
		if err != nil {
			return err
		}
		d.printResult(replica+" is scheduled on "+cluster, took)
		return nil
	}
}

func (d *demo) showDuration(act action, result string) action {
	return func(ctx context.Context) error {
		start := time.Now()
		if err := act(ctx); err != nil {
			return err
		}
		d.printResult(result, time.Since(start))
		return nil
	}
}

func (d *demo) printResult(result string, took time.Duration) {
	d.printLine(resultStyle, fmt.Sprintf("✓ %s after %.1f ms.", result, milliseconds(took)))
}

// latency makes a change once the replicas are quiet, and returns the time until the replica is on
// the cluster. An empty cluster means that the replica is unscheduled.
func (d *demo) latency(ctx context.Context, change action, replica, cluster string) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, d.timeout)
	defer cancel()
	list, err := d.client.Resource(modelReplicas).List(ctx, metav1.ListOptions{Limit: 1})
	if err != nil {
		return 0, err
	}
	events, err := d.client.Resource(modelReplicas).Watch(ctx, metav1.ListOptions{ResourceVersion: list.GetResourceVersion()})
	if err != nil {
		return 0, err
	}
	defer events.Stop()
	drain(events.ResultChan())
	start := time.Now()
	if err := change(ctx); err != nil {
		return 0, err
	}
	for event := range events.ResultChan() {
		object, ok := event.Object.(*unstructured.Unstructured)
		if !ok || event.Type == watch.Deleted || object.GetName() != replica {
			continue
		}
		if on, _, _ := unstructured.NestedString(object.Object, "spec", "clusterName"); on == cluster {
			return time.Since(start), nil
		}
	}
	return 0, fmt.Errorf("replica %s did not move to cluster %q", replica, cluster)
}

// drain discards events until none has arrived for quietTime, or the watch ends.
func drain(events <-chan watch.Event) {
	for open := true; open; {
		select {
		case _, open = <-events:
		case <-time.After(quietTime):
			return
		}
	}
}

// samples are measured latencies.
type samples []time.Duration

// String returns the summary line that the demo prints last.
func (s samples) String() string {
	return fmt.Sprintf("propagation median_ms=%.1f p99_ms=%.1f n=%d",
		milliseconds(s.quantile(0.5)), milliseconds(s.quantile(0.99)), len(s))
}

// list formats the samples in measurement order.
func (s samples) list() string {
	words := make([]string, len(s))
	for i, took := range s {
		words[i] = strconv.FormatFloat(milliseconds(took), 'f', 1, 64)
	}
	return strings.Join(words, " ")
}

// quantile returns the nearest-rank quantile. The median of an even number of samples is the mean
// of the middle two.
func (s samples) quantile(part float64) time.Duration {
	if len(s) == 0 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(s))
	rank := max(int(math.Ceil(part*float64(len(sorted)))), 1)
	if part == 0.5 && len(sorted)%2 == 0 {
		return (sorted[rank-1] + sorted[rank]) / 2
	}
	return sorted[rank-1]
}

func milliseconds(d time.Duration) float64 {
	return float64(d) / float64(time.Millisecond)
}
