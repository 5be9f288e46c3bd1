// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package alerts

import (
	"fmt"
	"log/slog"
	"maps"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/promqltest"
	"github.com/prometheus/prometheus/rules"
)

const (
	// step is the time between two samples, and between two evaluations.
	step = 30 * time.Second
	// scenarioDuration is 120 steps.
	scenarioDuration = time.Hour
)

// scenario maps series, without target labels, to samples in promqltest notation: "0+30x120" starts
// at 0 and grows by 30 for 120 steps, "1x40 0x80" is 1 for 40 steps and then 0, and "_" is a
// missing sample.
type scenario map[string]string

// healthy is a healthy leader with two XRDs and one function.
var healthy = scenario{
	`crosswatch_shard_running{shard="default"}`:                                     `1x120`,
	`crosswatch_publication_interval_seconds`:                                       `30x120`,
	`crosswatch_publication_success_timestamp_seconds`:                              `0+30x120`,
	`crosswatch_converged{controller="xbuckets"}`:                                   `1x120`,
	`crosswatch_converged{controller="xclusters"}`:                                  `1x120`,
	`crosswatch_deletions_held{controller="xbuckets"}`:                              `0x120`,
	`crosswatch_watches{state="Starting"}`:                                          `0x120`,
	`crosswatch_watches{state="Active"}`:                                            `7x120`,
	`crosswatch_watches{state="Forbidden"}`:                                         `0x120`,
	`crosswatch_watches{state="NotFound"}`:                                          `0x120`,
	`crosswatch_watches{state="Unwatchable"}`:                                       `0x120`,
	`crosswatch_watches{state="Failed"}`:                                            `0x120`,
	`crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="0.1"}`:  `0+10x120`,
	`crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="5"}`:    `0+10x120`,
	`crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="60"}`:   `0+10x120`,
	`crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="+Inf"}`: `0+10x120`,
	`function_run_function_response_total{function_name="place",grpc_code="OK"}`:    `0+100x120`,
	`crosswatch_reconciles_total{controller="xbuckets",result="synced"}`:            `0+30x120`,
	`crosswatch_reconciles_total{controller="xclusters",result="synced"}`:           `0x120`,
	`crosswatch_api_requests_total{verb="update",reason="lease",code="200"}`:        `0+100x120`,
	`crosswatch_api_requests_total{verb="apply",reason="apply",code="409"}`:         `0+10x120`,
	`crosswatch_circuits_open{controller="xbuckets"}`:                               `0x120`,
	`go_gc_heap_live_bytes`:                                                         `400e6x120`,
	`go_gc_gomemlimit_bytes`:                                                        `1e9x120`,
}

// firing maps an alert's name and labels, except severity and target labels, to its first firing.
type firing map[string]time.Duration

func TestAlerts(t *testing.T) {
	tests := []struct {
		name string
		with scenario // overrides healthy; an empty value removes the series
		want firing
	}{
		{name: "healthy"},

		{
			name: "no replica leads",
			with: scenario{
				`crosswatch_shard_running{shard="default"}`:        ``,
				`crosswatch_publication_interval_seconds`:          ``,
				`crosswatch_publication_success_timestamp_seconds`: ``,
				`crosswatch_converged{controller="xbuckets"}`:      ``,
				`crosswatch_converged{controller="xclusters"}`:     ``,
			},
			want: firing{`CrosswatchNoLeader`: 5 * time.Minute},
		},
		{
			name: "a shard has no leader",
			with: scenario{`crosswatch_shard_running{shard="a"}`: `0x120`, `crosswatch_shard_running{shard="b"}`: `0x4 1x116`},
			want: firing{`CrosswatchShardNotRunning{shard="a"}`: 5 * time.Minute},
		},
		{
			name: "failover takes two minutes",
			with: scenario{
				`crosswatch_shard_running{shard="default"}`:                            `1x40`,
				`crosswatch_shard_running{shard="default",pod="crosswatch-1"}`:         `_x44 1x76`,
				`crosswatch_publication_interval_seconds`:                              `30x40`,
				`crosswatch_publication_success_timestamp_seconds`:                     `0+30x40`,
				`crosswatch_publication_interval_seconds{pod="crosswatch-1"}`:          `_x44 30x76`,
				`crosswatch_publication_success_timestamp_seconds{pod="crosswatch-1"}`: `_x44 1320+30x76`,
			},
		},

		{
			name: "an XR of one XRD doesn't settle",
			with: scenario{`crosswatch_converged{controller="xbuckets"}`: `0x120`},
			want: firing{`CrosswatchNotConverged{controller="xbuckets"}`: 15 * time.Minute},
		},
		{
			name: "an XRD is not established and has no controller",
			with: scenario{`crosswatch_converged{controller="xqueues"}`: `0x120`},
			want: firing{`CrosswatchNotConverged{controller="xqueues"}`: 15 * time.Minute},
		},
		{
			name: "an XRD needs ten minutes to be established",
			with: scenario{`crosswatch_converged{controller="xqueues"}`: `0x20 1x100`},
		},
		{
			name: "XRs need ten minutes to settle",
			with: scenario{`crosswatch_converged{controller="xbuckets"}`: `0x20 1x100`},
		},
		{
			name: "XRs settle again and again",
			with: scenario{`crosswatch_converged{controller="xbuckets"}`: strings.Repeat(`0x10 1x10 `, 6)},
		},

		{
			name: "an XR is unhealthy while its reconciles succeed",
			with: scenario{`crosswatch_composites_unhealthy{controller="xbuckets"}`: `0x10 1x110`},
			want: firing{`CrosswatchCompositesUnhealthy{controller="xbuckets"}`: 15*time.Minute + 11*step},
		},
		{
			name: "XRs are unhealthy for ten minutes",
			with: scenario{`crosswatch_composites_unhealthy{controller="xbuckets"}`: `5x20 0x100`},
		},
		{
			name: "one package is unhealthy across a failover, and another installs in ten minutes",
			with: scenario{
				`crosswatch_package_unhealthy{kind="Provider",name="sql"}`:                    `1x20`,
				`crosswatch_package_unhealthy{kind="Provider",name="sql",pod="crosswatch-1"}`: `_x21 1x99`,
				`crosswatch_package_unhealthy{kind="Function",name="place"}`:                  `1x20 0x100`,
			},
			want: firing{`CrosswatchPackageUnhealthy{kind="Provider",name="sql"}`: 15 * time.Minute},
		},

		{
			name: "XRs hold deletions",
			with: scenario{`crosswatch_deletions_held{controller="xbuckets"}`: `190x120`},
			want: firing{`CrosswatchDeletionsHeld{controller="xbuckets"}`: time.Minute},
		},

		{
			name: "a policy lacks its Composition",
			with: scenario{`crosswatch_rollout_phase{phase="Waiting",policy="databases"}`: `1x120`},
			want: firing{`CrosswatchRolloutHalted{phase="Waiting",policy="databases"}`: time.Minute},
		},
		{
			name: "one rollout halts and another waits for approval",
			with: scenario{
				`crosswatch_rollout_phase{phase="Halted",policy="databases"}`:         `1x120`,
				`crosswatch_rollout_phase{phase="Halted",policy="buckets"}`:           `0x120`,
				`crosswatch_rollout_phase{phase="AwaitingApproval",policy="buckets"}`: `1x120`,
			},
			want: firing{`CrosswatchRolloutHalted{phase="Halted",policy="databases"}`: time.Minute},
		},

		{
			name: "watches fail",
			with: scenario{
				`crosswatch_watches{state="Forbidden"}`: `0x10 1x110`,
				`crosswatch_watches{state="NotFound"}`:  `2x120`,
			},
			want: firing{
				`CrosswatchWatchNotActive{state="Forbidden"}`: 15*time.Minute + 11*step,
				`CrosswatchWatchNotActive{state="NotFound"}`:  15 * time.Minute,
			},
		},
		{
			name: "watches don't start",
			with: scenario{
				`crosswatch_watches{state="Starting"}`: `1x120`,
				`crosswatch_watches{state="Failed"}`:   `1x120`,
			},
			want: firing{
				`CrosswatchWatchNotActive{state="Starting"}`: 15 * time.Minute,
				`CrosswatchWatchNotActive{state="Failed"}`:   15 * time.Minute,
			},
		},
		{
			name: "XRs need kinds that can't be watched at all",
			with: scenario{`crosswatch_watches{state="Unwatchable"}`: `3x120`},
			want: firing{`CrosswatchWatchNotActive{state="Unwatchable"}`: 15 * time.Minute},
		},
		{
			name: "a kind's CRD comes ten minutes late",
			with: scenario{`crosswatch_watches{state="NotFound"}`: `1x20 0x100`},
		},

		{
			name: "of a hundred reconciles, two start after more than five seconds",
			with: scenario{
				`crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="0.1"}`:  `0+980x120`,
				`crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="5"}`:    `0+980x120`,
				`crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="60"}`:   `0+1000x120`,
				`crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="+Inf"}`: `0+1000x120`,
			},
			want: firing{`CrosswatchSlowToReact{controller="xbuckets"}`: 15*time.Minute + step},
		},
		{
			name: "of a thousand reconciles, two start after more than five seconds",
			with: scenario{
				`crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="0.1"}`:  `0+998x120`,
				`crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="5"}`:    `0+998x120`,
				`crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="60"}`:   `0+1000x120`,
				`crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="+Inf"}`: `0+1000x120`,
			},
		},

		{
			name: "every fifth call of one function fails, and one of another now and then",
			with: scenario{
				`function_run_function_response_total{function_name="place",grpc_code="Unavailable"}`: `0+25x120`,
				`function_run_function_response_total{function_name="name",grpc_code="OK"}`:           `0+100x120`,
				`function_run_function_response_total{function_name="name",grpc_code="Unknown"}`:      `0+5x120`,
			},
			want: firing{`CrosswatchFunctionErrors{function_name="place"}`: 10*time.Minute + step},
		},
		{
			name: "all calls of a function fail, and nothing else calls it",
			with: scenario{
				`function_run_function_response_total{function_name="place",grpc_code="OK"}`:          `5x120`,
				`function_run_function_response_total{function_name="place",grpc_code="Unavailable"}`: `0+1x120`,
			},
			want: firing{`CrosswatchFunctionErrors{function_name="place"}`: 10*time.Minute + step},
		},
		{
			name: "a function is unavailable for three minutes",
			with: scenario{`function_run_function_response_total{function_name="place",grpc_code="Unavailable"}`: `0x20 0+100x6 600x94`},
		},
		{
			name: "few calls of a function fail, among responses with other labels",
			with: scenario{
				`function_run_function_response_total{function_name="place",grpc_code="Unknown",function_package="place:v2",grpc_target="place",grpc_method="v1",result_severity="Normal"}`: `0+5x120`,
			},
		},
		{
			name: "no function is called",
			with: scenario{`function_run_function_response_total{function_name="place",grpc_code="OK"}`: `5x120`},
		},

		{
			name: "a function returns a fatal result for every XR",
			with: scenario{
				`crosswatch_reconciles_total{controller="xbuckets",result="synced"}`: `5x120`,
				`crosswatch_reconciles_total{controller="xbuckets",result="fatal"}`:  `0+25x120`,
			},
			want: firing{`CrosswatchReconcilesFail{controller="xbuckets"}`: 10*time.Minute + step},
		},
		{
			name: "one in five reconciles fails, for one reason or another",
			with: scenario{
				`crosswatch_reconciles_total{controller="xbuckets",result="failed"}`: `0+4x120`,
				`crosswatch_reconciles_total{controller="xbuckets",result="fatal"}`:  `0+4x120`,
			},
			// Failures exceed 18 (0.06 per second over five minutes) after three steps.
			want: firing{`CrosswatchReconcilesFail{controller="xbuckets"}`: 10*time.Minute + 3*step},
		},
		{
			name: "one XR fails once a minute, and nothing else happens",
			with: scenario{
				`crosswatch_reconciles_total{controller="xclusters",result="fatal"}`: `0+0.5x120`,
			},
		},
		{
			name: "of very many reconciles, one in twenty fails",
			with: scenario{
				`crosswatch_reconciles_total{controller="xbuckets",result="synced"}`: `0+950x120`,
				`crosswatch_reconciles_total{controller="xbuckets",result="failed"}`: `0+50x120`,
			},
		},
		{
			name: "all XRs wait for a watch, are deleted or are paused",
			with: scenario{
				`crosswatch_reconciles_total{controller="xbuckets",result="synced"}`:   `5x120`,
				`crosswatch_reconciles_total{controller="xbuckets",result="waiting"}`:  `0+30x120`,
				`crosswatch_reconciles_total{controller="xbuckets",result="deleting"}`: `0+30x120`,
				`crosswatch_reconciles_total{controller="xbuckets",result="paused"}`:   `0+30x120`,
			},
		},

		{
			name: "two XRs are in a loop",
			with: scenario{`crosswatch_circuits_open{controller="xbuckets"}`: `0x10 2x110`},
			want: firing{`CrosswatchLoops{controller="xbuckets"}`: 15*time.Minute + 11*step},
		},
		{
			name: "an XR is in a loop for ten minutes, then another",
			with: scenario{
				`crosswatch_circuits_open{controller="xbuckets"}`:  `1x20 0x100`,
				`crosswatch_circuits_open{controller="xclusters"}`: `0x30 1x20 0x70`,
			},
		},

		{
			name: "a mix of 429s, 503s and network errors",
			with: scenario{
				`crosswatch_api_requests_total{verb="apply",reason="apply",code="429"}`:      `0+3x120`,
				`crosswatch_api_requests_total{verb="patch",reason="status",code="503"}`:     `0+3x120`,
				`crosswatch_api_requests_total{verb="update",reason="lease",code="<error>"}`: `0+3x120`,
			},
			want: firing{`CrosswatchAPIErrors`: 10*time.Minute + step},
		},
		{
			name: "client errors only",
			with: scenario{
				`crosswatch_api_requests_total{verb="apply",reason="apply",code="422"}`: `0+100x120`,
				`crosswatch_api_requests_total{verb="list",reason="read",code="403"}`:   `0+100x120`,
				`crosswatch_api_requests_total{verb="get",reason="read",code="404"}`:    `0+100x120`,
			},
		},

		{
			name: "publishing has stopped",
			with: scenario{`crosswatch_publication_success_timestamp_seconds`: `0+30x20 600x100`},
			// The alert is pending 150 s after the last success at 600 s, and fires five minutes
			// later.
			want: firing{`CrosswatchPublicationStale`: 780*time.Second + 5*time.Minute},
		},
		{
			name: "nothing was ever published",
			with: scenario{`crosswatch_publication_success_timestamp_seconds`: `0x120`},
			want: firing{`CrosswatchPublicationStale`: 180*time.Second + 5*time.Minute},
		},
		{
			name: "every third publication succeeds",
			with: scenario{`crosswatch_publication_success_timestamp_seconds`: everyThirdRound()},
		},

		{
			name: "one of two replicas needs more and more memory",
			with: scenario{
				`go_gc_heap_live_bytes{pod="crosswatch-1"}`:  `800e6 810e6x119`,
				`go_gc_gomemlimit_bytes{pod="crosswatch-1"}`: `1e9x120`,
			},
			want: firing{`CrosswatchMemoryNearLimit{pod="crosswatch-1"}`: 15*time.Minute + step},
		},
		{
			name: "high resident memory with a small live heap",
			with: scenario{`process_resident_memory_bytes`: `990e6x120`},
		},
		{
			name: "a replica without a limit needs much memory",
			with: scenario{
				`go_gc_heap_live_bytes`:  `9e12x120`,
				`go_gc_gomemlimit_bytes`: `9223372036854775807x120`,
			},
		},
	}
	fired := map[string]bool{}
	for _, tc := range tests {
		t.Run(tc.name, func(t *testing.T) {
			if tc.want == nil {
				tc.want = firing{}
			}
			if diff := cmp.Diff(tc.want, evaluate(t, tc.with)); diff != "" {
				t.Errorf("alerts and when they fire first (-want +got):\n%s", diff)
			}
		})
		for alert := range tc.want {
			name, _, _ := strings.Cut(alert, "{")
			fired[name] = true
		}
	}
	for _, rule := range alertRules(t) {
		if !fired[rule.Alert] {
			t.Errorf("alert %s fires in no scenario", rule.Alert)
		}
	}
}

// everyThirdRound returns last-success timestamps for a publisher that succeeds every 90 s.
func everyThirdRound() string {
	var samples []string
	for at := 0; at <= 3600; at += 90 {
		samples = append(samples, fmt.Sprintf("%dx2", at))
	}
	return strings.Join(samples, " ")
}

// evaluate runs the rules at each step, as Prometheus does.
func evaluate(t *testing.T, with scenario) firing {
	t.Helper()
	storage := promqltest.LoadedStorage(t, load(with))
	engine := promqltest.NewTestEngine(t, false, 5*time.Minute, 1_000_000)
	query := rules.EngineQueryFunc(engine, storage)

	fires := firing{}
	for _, rule := range alertingRules(t) {
		for at := time.Duration(0); at <= scenarioDuration; at += step {
			if _, err := rule.Eval(t.Context(), 0, time.Unix(0, 0).Add(at), query, &url.URL{}, 0); err != nil {
				t.Fatalf("alert %s after %s: %v", rule.Name(), at, err)
			}
			for _, alert := range rule.ActiveAlerts() {
				id := identify(rule.Name(), alert)
				if _, ok := fires[id]; alert.State == rules.StateFiring && !ok {
					fires[id] = at
					checkAnnotations(t, id, alert)
				}
			}
		}
	}
	return fires
}

func alertingRules(t *testing.T) []*rules.AlertingRule {
	t.Helper()
	var alerting []*rules.AlertingRule
	for _, rule := range alertRules(t) {
		expr, err := promQL.ParseExpr(rule.Expr)
		if err != nil {
			t.Fatal(err)
		}
		alerting = append(alerting, rules.NewAlertingRule(rule.Alert, expr,
			time.Duration(rule.For), time.Duration(rule.KeepFiringFor),
			labels.FromMap(rule.Labels), labels.FromMap(rule.Annotations), labels.EmptyLabels(), "",
			true, // restored: there is no earlier alert state to load
			slog.New(slog.DiscardHandler)))
	}
	return alerting
}

// load returns the promqltest command that loads a scenario.
func load(with scenario) string {
	all := maps.Clone(healthy)
	maps.Copy(all, with)
	var command strings.Builder
	fmt.Fprintf(&command, "load %s\n", step)
	for _, series := range slices.Sorted(maps.Keys(all)) {
		if all[series] != "" {
			fmt.Fprintf(&command, "  %s %s\n", target(series), all[series])
		}
	}
	return command.String()
}

// target adds the scrape target's labels to a series.
func target(series string) string {
	name, own, _ := strings.Cut(strings.TrimSuffix(series, "}"), "{")
	all := []string{`job="crosswatch"`, `namespace="crossplane-system"`}
	if own != "" {
		all = append(all, own)
	}
	if !strings.Contains(own, "pod=") {
		all = append(all, `pod="crosswatch-0"`)
	}
	return name + "{" + strings.Join(all, ",") + "}"
}

// identify returns an alert's key in firing.
func identify(name string, alert *rules.Alert) string {
	var own []string
	alert.Labels.Range(func(l labels.Label) {
		if !slices.Contains([]string{"alertname", "severity", "job", "namespace"}, l.Name) {
			own = append(own, fmt.Sprintf("%s=%q", l.Name, l.Value))
		}
	})
	if len(own) == 0 {
		return name
	}
	return name + "{" + strings.Join(own, ",") + "}"
}

// checkAnnotations finds templates that fail, or that name a label which the alert
// doesn't have.
func checkAnnotations(t *testing.T, id string, alert *rules.Alert) {
	t.Helper()
	alert.Annotations.Range(func(l labels.Label) {
		for _, sign := range []string{"<error", "<no value>", "%!", "{{", "  "} {
			if strings.Contains(l.Value, sign) {
				t.Errorf("%s, %s: %q has %q in it", id, l.Name, l.Value, sign)
			}
		}
	})
}
