// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	ctrlmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
)

// Metric sums the series of a metric that match the labels, over the operators that RunOperator has
// started. A label name prefixed with "!" excludes the value. A histogram yields its sample count.
//
// Counters include operators that have stopped, so they accumulate across tests. The crosswatch_
// gauges include only running operators. A metric without series yields 0, but an unknown metric
// name or label name fails the test.
func Metric(t *testing.T, name string, labels map[string]string) float64 {
	t.Helper()
	requireRealServer(t, "metrics")
	sum, err := sumMetric(name, labels)
	Must(t, err)
	return sum
}

func sumMetric(name string, labels map[string]string) (float64, error) {
	known, ok := knownMetrics()[name]
	if !ok {
		return 0, fmt.Errorf("the operator has no metric %q", name)
	}
	for label := range labels {
		if !slices.Contains(known.labels, strings.TrimPrefix(label, "!")) {
			return 0, fmt.Errorf("metric %q has no label %q; its labels are %q", name, label, known.labels)
		}
	}
	series, err := known.gather(name)
	sum := 0.0
	for _, m := range series {
		if matchesLabels(m, labels) {
			sum += m.GetCounter().GetValue() + m.GetGauge().GetValue() + float64(m.GetHistogram().GetSampleCount())
		}
	}
	return sum, err
}

func matchesLabels(m *dto.Metric, labels map[string]string) bool {
	return !slices.ContainsFunc(m.GetLabel(), func(l *dto.LabelPair) bool {
		want, isSelected := labels[l.GetName()]
		other, isExcluded := labels["!"+l.GetName()]
		return isSelected && l.GetValue() != want || isExcluded && l.GetValue() == other
	})
}

type knownMetric struct {
	labels []string
	gather func(name string) ([]*dto.Metric, error)
}

// descriptorText matches a descriptor's name and labels, for which client_golang 1.24 has no getters.
var descriptorText = regexp.MustCompile(`^Desc\{fqName: "(\w+)".*variableLabels: \{(.*)\}\}$`)

// knownMetrics returns all metrics by name. Unlike a scrape, descriptors include empty vectors.
var knownMetrics = sync.OnceValue(func() map[string]knownMetric {
	known := map[string]knownMetric{}
	add := func(registry prometheus.Collector, gather func(string) ([]*dto.Metric, error)) {
		descriptors := make(chan *prometheus.Desc)
		go func() {
			defer close(descriptors)
			registry.Describe(descriptors)
		}()
		for descriptor := range descriptors {
			if match := descriptorText.FindStringSubmatch(descriptor.String()); match != nil {
				known[match[1]] = knownMetric{labels: strings.Split(match[2], ","), gather: gather}
			}
		}
	}
	add(app.NewMetrics().Registry, operatorSeries.gather)
	add(ctrlmetrics.Registry.(prometheus.Collector), func(name string) ([]*dto.Metric, error) {
		return gatherSeries(ctrlmetrics.Registry, name)
	})
	return known
})

func gatherSeries(registry prometheus.Gatherer, name string) ([]*dto.Metric, error) {
	families, err := registry.Gather()
	for _, family := range families {
		if family.GetName() == name {
			return family.GetMetric(), err
		}
	}
	return nil, err
}

// operatorSeries has the series of all operators that RunOperator has started.
var operatorSeries = &seriesSet{running: map[prometheus.Gatherer]bool{}, stopped: map[string][]*dto.Metric{}}

// A seriesSet combines the registries of several operators. It is safe for concurrent use.
type seriesSet struct {
	mu      sync.Mutex // guards the fields below
	running map[prometheus.Gatherer]bool
	// stopped holds the final values of counters and histograms by name, so that a read does not
	// gather the registry of every operator that has ever run.
	stopped map[string][]*dto.Metric
}

func (s *seriesSet) add(registry prometheus.Gatherer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.running[registry] = true
}

// retire drops the gauges of an operator that has stopped, and keeps its other series.
func (s *seriesSet) retire(registry prometheus.Gatherer) error {
	families, err := registry.Gather()
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.running, registry)
	for _, family := range families {
		if family.GetType() != dto.MetricType_GAUGE {
			s.stopped[family.GetName()] = append(s.stopped[family.GetName()], family.GetMetric()...)
		}
	}
	return err
}

func (s *seriesSet) gather(name string) ([]*dto.Metric, error) {
	s.mu.Lock()
	series, running := slices.Clone(s.stopped[name]), maps.Clone(s.running)
	s.mu.Unlock()
	for registry := range running {
		more, err := gatherSeries(registry, name)
		if err != nil {
			return nil, err
		}
		series = append(series, more...)
	}
	return series, nil
}
