// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package queue

import (
	"reflect"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// sampleInterval is the time between two updates of the gauges of running reconciles.
const sampleInterval = 500 * time.Millisecond

// metrics holds the standard workqueue_* series of one Queue.
type metrics struct {
	depth               depthMetric
	adds, retries       workqueue.CounterMetric
	waited, worked      workqueue.HistogramMetric
	unfinished, longest workqueue.SettableGaugeMetric

	running sets.Set[*run]
	// sampling is true while a timer is about to call Queue.sample. An idle Queue has none.
	sampling bool
}

func newMetrics(name string) metrics {
	// controller-runtime 0.25 exposes its provider only as a default option. client-go's global
	// provider is that of k8s.io/component-base, whose registry is not served.
	var defaults *priorityqueue.Opts[reconcile.Request]
	priorityqueue.New("", func(o *priorityqueue.Opts[reconcile.Request]) { defaults = o }).ShutDown()
	provider := defaults.MetricProvider
	return metrics{
		depth:      newDepthMetric(provider, name),
		adds:       provider.NewAddsMetric(name),
		retries:    provider.NewRetriesMetric(name),
		waited:     provider.NewLatencyMetric(name),
		worked:     provider.NewWorkDurationMetric(name),
		unfinished: provider.NewUnfinishedWorkSecondsMetric(name),
		longest:    provider.NewLongestRunningProcessorSecondsMetric(name),
		running:    sets.New[*run](),
	}
}

// A depthMetric is workqueue_depth, by priority.
type depthMetric interface {
	Inc(priority int)
	Dec(priority int)
}

// newDepthMetric uses reflection, because the method's result has an internal type in
// controller-runtime 0.25, so that no interface of this package can declare it.
func newDepthMetric(provider workqueue.MetricsProvider, name string) depthMetric {
	create := reflect.ValueOf(provider).MethodByName("NewDepthMetricWithPriority")
	results := create.Call([]reflect.Value{reflect.ValueOf(name)})
	return results[0].Interface().(depthMetric)
}

func (q *Queue) recordStartLocked(r *run) {
	m := &q.metrics
	m.waited.Observe(r.started.Sub(r.due).Seconds())
	m.running.Insert(r)
	if !m.sampling {
		m.sampling = true
		time.AfterFunc(sampleInterval, q.sample)
	}
}

func (q *Queue) recordEndLocked(r *run) {
	q.metrics.worked.Observe(time.Since(r.started).Seconds())
	q.metrics.running.Delete(r)
}

func (q *Queue) sample() {
	q.mu.Lock()
	defer q.mu.Unlock()
	m := &q.metrics
	var total, longest time.Duration
	for r := range m.running {
		total += time.Since(r.started)
		longest = max(longest, time.Since(r.started))
	}
	m.unfinished.Set(total.Seconds())
	m.longest.Set(longest.Seconds())
	m.sampling = m.running.Len() > 0
	if m.sampling {
		time.AfterFunc(sampleInterval, q.sample)
	}
}
