// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
)

var phases = []v1alpha1.RolloutPhase{
	v1alpha1.RolloutWaiting, v1alpha1.RolloutProgressing, v1alpha1.RolloutAwaitingApproval, v1alpha1.RolloutPaused, v1alpha1.RolloutRollingBack,
	v1alpha1.RolloutHalted, v1alpha1.RolloutRolledBack, v1alpha1.RolloutInvalid, v1alpha1.RolloutComplete,
}

var verdicts = map[rollout.Verdict]string{
	rollout.Unknown: "retry", rollout.Unchanged: "unchanged", rollout.Changes: "changes",
	rollout.Deletes: "deletes", rollout.Fails: "fails", rollout.Broken: "already_failing",
}

// Metrics holds the metrics of rollouts. Only the shard that runs a policy exports its series.
type Metrics struct {
	phase, xrs *prometheus.GaugeVec
	previews   *prometheus.CounterVec
}

// NewMetrics registers the metrics with r.
func NewMetrics(r prometheus.Registerer) *Metrics {
	m := &Metrics{
		phase: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "crosswatch_rollout_phase", Help: "1 for the current phase of a RolloutPolicy, and 0 for the other phases.",
		}, []string{"policy", "phase"}),
		xrs: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "crosswatch_rollout_xrs", Help: "The counts of XRs in the status of a RolloutPolicy.",
		}, []string{"policy", "state"}),
		previews: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "crosswatch_rollout_previews_total", Help: "Previews of XRs that rollouts have run.",
		}, []string{"result"}),
	}
	for _, result := range verdicts {
		m.previews.WithLabelValues(result)
	}
	r.MustRegister(m.phase, m.xrs, m.previews)
	return m
}

func (m *Metrics) set(policy string, s *v1alpha1.RolloutPolicyStatus) {
	for _, phase := range phases {
		var value float64
		if phase == s.Phase {
			value = 1
		}
		m.phase.WithLabelValues(policy, string(phase)).Set(value)
	}
	for state, count := range map[string]int{
		"total": s.Total, "updated": s.Updated, "in_flight": s.InFlight, "failed": s.Failed, "behind": s.Behind, "unhealthy": s.Unhealthy,
	} {
		m.xrs.WithLabelValues(policy, state).Set(float64(count))
	}
}

func (m *Metrics) countPreview(v rollout.Verdict) { m.previews.WithLabelValues(verdicts[v]).Inc() }

func (m *Metrics) forget(policy string) {
	m.phase.DeletePartialMatch(prometheus.Labels{"policy": policy})
	m.xrs.DeletePartialMatch(prometheus.Labels{"policy": policy})
}

func (m *Metrics) reset() {
	m.phase.Reset()
	m.xrs.Reset()
}
