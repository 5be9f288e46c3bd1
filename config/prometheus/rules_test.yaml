# Tests for rules.yaml. Run them with make test-alerts.
#
# Each test lists the alerts that fire within an hour, with the second at which each first fires.
# Samples are 30 seconds apart: "0+30x120" grows by 30 for an hour, and "_" is a missing sample.
rule_files:
- ../../dist/alerts.yaml # the spec of rules.yaml
evaluation_interval: 30s
tests:
- name: healthy
  interval: 30s
  input_series:
  - &leader {series: 'crosswatch_shard_running{shard="default",pod="crosswatch-0"}', values: 1x120}
  - {series: 'crosswatch_publication_interval_seconds{pod="crosswatch-0"}', values: 30x120}
  - {series: 'crosswatch_publication_success_timestamp_seconds{pod="crosswatch-0"}', values: 0+30x120}
  - {series: 'crosswatch_converged{controller="xbuckets",pod="crosswatch-0"}', values: 1x120}
  - {series: 'crosswatch_converged{controller="xclusters",pod="crosswatch-0"}', values: 1x120}
  - {series: 'crosswatch_deletions_held{controller="xbuckets",pod="crosswatch-0"}', values: 0x120}
  - {series: 'crosswatch_watches{state="Starting",pod="crosswatch-0"}', values: 0x120}
  - {series: 'crosswatch_watches{state="Active",pod="crosswatch-0"}', values: 7x120}
  - {series: 'crosswatch_watches{state="Forbidden",pod="crosswatch-0"}', values: 0x120}
  - {series: 'crosswatch_watches{state="NotFound",pod="crosswatch-0"}', values: 0x120}
  - {series: 'crosswatch_watches{state="Unwatchable",pod="crosswatch-0"}', values: 0x120}
  - {series: 'crosswatch_watches{state="Failed",pod="crosswatch-0"}', values: 0x120}
  - {series: 'crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="5"}', values: 0+10x120}
  - {series: 'crosswatch_event_to_reconcile_seconds_count{controller="xbuckets"}', values: 0+10x120}
  - {series: 'crosswatch_composites_waiting{controller="xbuckets"}', values: 0x120}
  - {series: 'crosswatch_event_to_reconcile_seconds_bucket{controller="xclusters",le="5"}', values: 0x120}
  - {series: 'crosswatch_event_to_reconcile_seconds_count{controller="xclusters"}', values: 0x120}
  - {series: 'crosswatch_composites_waiting{controller="xclusters"}', values: 0x120}
  - {series: 'controller_runtime_reconcile_errors_total{controller="xbuckets",job="crosswatch"}', values: 3x120}
  - {series: 'crosswatch_circuits_open{controller="xbuckets",pod="crosswatch-0"}', values: 0x120}
  - {series: 'go_gc_heap_live_bytes{job="crosswatch",pod="crosswatch-0"}', values: 400e6x120}
  - {series: 'go_gc_gomemlimit_bytes{job="crosswatch",pod="crosswatch-0"}', values: 1e9x120}
  promql_expr_test:
  - expr: &first-firing min without (alertstate, job, severity) (min_over_time(timestamp(ALERTS{alertstate="firing"})[1h:30s]))
    eval_time: 1h
    exp_samples: []

- name: no replica leads
  interval: 30s
  input_series: []
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchNoLeader"}', value: 300}

- name: the leader lives for one minute in five
  interval: 30s
  input_series:
  - {series: 'crosswatch_shard_running{shard="default"}', values: 1x19 1 1 stale _x7 1 1 stale _x7 1 1 stale _x7 1 1 stale _x7 1 1 stale _x7 1 1 stale _x7 1 1 stale _x7 1 1 stale _x7 1 1 stale _x7 1 1 stale _x7}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchNoLeader"}', value: 1050}
  - expr: count_over_time(ALERTS{alertstate="firing"}[29m45s]) # without a break
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchNoLeader",alertstate="firing",severity="critical"}', value: 60}

- name: a shard's leader lives for one minute in five
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_shard_running{shard="a"}', values: 1 1 0x7 1 1 0x7 1 1 0x7 1 1 0x7 1 1 0x7 1 1 0x7 1 1 0x7 1 1 0x7 1 1 0x7 1 1 0x7 1 1 0x7 1 1 0x7}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchShardNotRunning",shard="a"}', value: 450}

- name: a shard has no leader
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_shard_running{shard="a",pod="crosswatch-0"}', values: 0x120}
  - {series: 'crosswatch_shard_running{shard="b",pod="crosswatch-0"}', values: 0x4 1x116}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchShardNotRunning",shard="a"}', value: 390}

- name: failover takes two minutes
  interval: 30s
  input_series:
  - {series: 'crosswatch_shard_running{shard="default",pod="crosswatch-0"}', values: 1x40 stale}
  - {series: 'crosswatch_publication_interval_seconds{pod="crosswatch-0"}', values: 30x40}
  - {series: 'crosswatch_publication_success_timestamp_seconds{pod="crosswatch-0"}', values: 0+30x40}
  - {series: 'crosswatch_shard_running{shard="default",pod="crosswatch-1"}', values: _x44 1x76}
  - {series: 'crosswatch_publication_interval_seconds{pod="crosswatch-1"}', values: _x44 30x76}
  - {series: 'crosswatch_publication_success_timestamp_seconds{pod="crosswatch-1"}', values: _x44 1320+30x76}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples: []

- name: the leader of three replicas crashes every 14 minutes while XRs are unhealthy
  interval: 30s
  input_series:
  - *leader
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="a"}', values: 0x27 840x83 3360x83 5880x44}
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="b"}', values: 0x55 1680x83 4200x83 6720x16}
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="c"}', values: 0x83 2520x83 5040x72}
  - {series: 'crosswatch_composites_unhealthy{controller="xbuckets",pod="a"}', values: 20x27 stale _x57 20x25 stale}
  - {series: 'crosswatch_composites_unhealthy{controller="xbuckets",pod="b"}', values: _x30 20x25 stale _x57 20x6}
  - {series: 'crosswatch_composites_unhealthy{controller="xbuckets",pod="c"}', values: _x58 20x25 stale}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchRestarting",service="crosswatch-metrics"}', value: 2520}
  - expr: sum(count_over_time(ALERTS{alertname="CrosswatchRestarting"}[59m45s])) # without a break
    eval_time: 2h
    exp_samples:
    - {value: 120}

- name: the leader of three replicas crashes every 3 minutes
  interval: 30s
  input_series:
  - *leader
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="a"}', values: 0x5 180x17 720x96}
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="b"}', values: 0x11 360x17 900x90}
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="c"}', values: 0x17 540x17 1080x84}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchRestarting",service="crosswatch-metrics"}', value: 540}

- name: the only replica crashes every 19 minutes, and misses a scrape each time
  interval: 30s
  input_series:
  - *leader
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="a"}', values: 0x36 stale 1140x36 stale 2280x36 stale 3420x6}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchRestarting",service="crosswatch-metrics"}', value: 3420}

- name: one shard, the RBAC manager and another operator keep crashing
  interval: 30s
  input_series:
  - *leader
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="a"}', values: 0x120}
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics-a",pod="b"}', values: 0x15 480x15 960x15 1440x72}
  - {series: 'process_start_time_seconds{job="crosswatch-rbac-manager",service="rbac",pod="c"}', values: 0 stale _x10 360 stale _x10 720 stale _x10 1080 stale}
  - {series: 'process_start_time_seconds{job="other",service="other",pod="d"}', values: 0+30x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchRestarting",service="crosswatch-metrics-a"}', value: 1440}
    - {labels: '{alertname="CrosswatchRestarting",service="rbac"}', value: 1080}

- name: two API server outages restart the leader of each shard
  interval: 30s
  input_series:
  - *leader
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="a"}', values: 0x19 600x19 1200x80}
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics-a",pod="b"}', values: 0x19 600x19 1200x80}
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics-b",pod="c"}', values: 0x19 600x19 1200x80}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples: []

- name: three rolling updates replace two replicas
  interval: 30s
  input_series:
  - *leader
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="v1-a"}', values: 0x11 stale}
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="v1-b"}', values: 0x11 stale}
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="v2-a"}', values: _x10 300x11 stale}
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="v2-b"}', values: _x11 330x11 stale}
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="v3-a"}', values: _x20 600x11 stale}
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="v3-b"}', values: _x21 630x11 stale}
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="v4-a"}', values: _x30 900x90}
  - {series: 'process_start_time_seconds{job="crosswatch",service="crosswatch-metrics",pod="v4-b"}', values: _x31 930x90}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples: []

- name: an XR of one XRD doesn't settle
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_converged{controller="xbuckets",pod="crosswatch-0"}', values: 0x120}
  - {series: 'crosswatch_converged{controller="xclusters",pod="crosswatch-0"}', values: 1x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchNotConverged",controller="xbuckets"}', value: 900}

- name: an XRD is not established and has no controller
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_converged{controller="xbuckets",pod="crosswatch-0"}', values: 1x120}
  - {series: 'crosswatch_converged{controller="xclusters",pod="crosswatch-0"}', values: 1x120}
  - {series: 'crosswatch_converged{controller="xqueues",pod="crosswatch-0"}', values: 0x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchNotConverged",controller="xqueues"}', value: 900}

- name: an XRD needs ten minutes to be established
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_converged{controller="xbuckets",pod="crosswatch-0"}', values: 1x120}
  - {series: 'crosswatch_converged{controller="xclusters",pod="crosswatch-0"}', values: 1x120}
  - {series: 'crosswatch_converged{controller="xqueues",pod="crosswatch-0"}', values: 0x20 1x100}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples: []

- name: XRs need ten minutes to settle
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_converged{controller="xbuckets",pod="crosswatch-0"}', values: 0x20 1x100}
  - {series: 'crosswatch_converged{controller="xclusters",pod="crosswatch-0"}', values: 1x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples: []

- name: XRs settle again and again
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_converged{controller="xbuckets",pod="crosswatch-0"}', values: 0x10 1x10 0x10 1x10 0x10 1x10 0x10 1x10 0x10 1x10 0x10 1x10}
  - {series: 'crosswatch_converged{controller="xclusters",pod="crosswatch-0"}', values: 1x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples: []

- name: an XR is unhealthy while its reconciles succeed
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_composites_unhealthy{controller="xbuckets",pod="crosswatch-0"}', values: 0x10 1x110}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchCompositesUnhealthy",controller="xbuckets"}', value: 1230}

- name: XRs are unhealthy for ten minutes
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_composites_unhealthy{controller="xbuckets",pod="crosswatch-0"}', values: 5x20 0x100}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples: []

- name: one package is unhealthy across a failover, and another installs in ten minutes
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_package_unhealthy{kind="Provider",name="sql",pod="crosswatch-0"}', values: 1x20}
  - {series: 'crosswatch_package_unhealthy{kind="Provider",name="sql",pod="crosswatch-1"}', values: _x21 1x99}
  - {series: 'crosswatch_package_unhealthy{kind="Function",name="place",pod="crosswatch-0"}', values: 1x20 0x100}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchPackageUnhealthy",kind="Provider",name="sql"}', value: 900}

- name: XRs hold deletions
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_deletions_held{controller="xbuckets",pod="crosswatch-0"}', values: 190x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchDeletionsHeld",controller="xbuckets"}', value: 60}

- name: a policy lacks its Composition
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_rollout_phase{phase="Waiting",policy="databases",pod="crosswatch-0"}', values: 1x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchRolloutHalted",phase="Waiting",policy="databases"}', value: 60}

- name: one rollout halts and another waits for approval
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_rollout_phase{phase="Halted",policy="databases",pod="crosswatch-0"}', values: 1x120}
  - {series: 'crosswatch_rollout_phase{phase="Halted",policy="buckets",pod="crosswatch-0"}', values: 0x120}
  - {series: 'crosswatch_rollout_phase{phase="AwaitingApproval",policy="buckets",pod="crosswatch-0"}', values: 1x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchRolloutHalted",phase="Halted",policy="databases"}', value: 60}

- name: watches fail
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_watches{state="Active",pod="crosswatch-0"}', values: 7x120}
  - {series: 'crosswatch_watches{state="Forbidden",pod="crosswatch-0"}', values: 0x10 1x110}
  - {series: 'crosswatch_watches{state="NotFound",pod="crosswatch-0"}', values: 2x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchWatchNotActive",state="Forbidden"}', value: 1230}
    - {labels: '{alertname="CrosswatchWatchNotActive",state="NotFound"}', value: 900}

- name: watches don't start
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_watches{state="Active",pod="crosswatch-0"}', values: 7x120}
  - {series: 'crosswatch_watches{state="Starting",pod="crosswatch-0"}', values: 1x120}
  - {series: 'crosswatch_watches{state="Failed",pod="crosswatch-0"}', values: 1x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchWatchNotActive",state="Starting"}', value: 900}
    - {labels: '{alertname="CrosswatchWatchNotActive",state="Failed"}', value: 900}

- name: XRs require a kind that can only be listed
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_watches{state="Unwatchable"}', values: 3x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples: []

- name: one watch receives nothing, and that of a quiet kind only bookmarks
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_watch_idle_seconds{kind="ConfigMap"}', values: 0+30x120}
  - {series: 'crosswatch_watch_idle_seconds{kind="Node"}', values: 0+30x46 0+30x46 0+30x26}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchWatchSilent",kind="ConfigMap"}', value: 1530}

- name: one XR stays unready, while new XRs of another kind each need 40 minutes
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_composites_longest_unready_seconds{controller="xbuckets"}', values: 3000+30x120}
  - {series: 'crosswatch_composites_longest_unready_seconds{controller="xclusters"}', values: 2400x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchCompositesStuck",controller="xbuckets"}', value: 930}

- name: a kind's CRD comes ten minutes late
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_watches{state="Active",pod="crosswatch-0"}', values: 7x120}
  - {series: 'crosswatch_watches{state="NotFound",pod="crosswatch-0"}', values: 1x20 0x100}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples: []

- name: 2% of the changes of one XRD are late, and 0.2% of another
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="5"}', values: 0+980x120}
  - {series: 'crosswatch_event_to_reconcile_seconds_count{controller="xbuckets"}', values: 0+1000x120}
  - {series: 'crosswatch_composites_waiting{controller="xbuckets"}', values: 0x120}
  - {series: 'crosswatch_event_to_reconcile_seconds_bucket{controller="xclusters",le="5"}', values: 0+998x120}
  - {series: 'crosswatch_event_to_reconcile_seconds_count{controller="xclusters"}', values: 0+1000x120}
  - {series: 'crosswatch_composites_waiting{controller="xclusters"}', values: 0x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchSlowToReact",controller="xbuckets"}', value: 630}

- name: no reconcile ends, on Prometheus 3
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="5.0"}', values: 7x120}
  - {series: 'crosswatch_event_to_reconcile_seconds_count{controller="xbuckets"}', values: 7x120}
  - {series: 'crosswatch_composites_waiting{controller="xbuckets"}', values: 1x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchSlowToReact",controller="xbuckets"}', value: 630}

- name: a healthy pipeline takes 6 seconds
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="5"}', values: 0x120}
  - {series: 'crosswatch_event_to_reconcile_seconds_count{controller="xbuckets"}', values: 0+1x120}
  - {series: 'crosswatch_composites_waiting{controller="xbuckets"}', values: 0x120}
  promql_expr_test:
  - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchSlowToReact",severity="info"}', value: 1}

- name: a webhook rejects every write
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="5"}', values: 0+1x120}
  - {series: 'crosswatch_event_to_reconcile_seconds_count{controller="xbuckets"}', values: 0+1x120}
  - {series: 'crosswatch_composites_waiting{controller="xbuckets"}', values: 0x120}
  - {series: 'controller_runtime_reconcile_errors_total{controller="xbuckets",job="crosswatch"}', values: 0+1x120}
  promql_expr_test:
  - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchControllerErrors",severity="warning"}', value: 1}

- name: one fan-out takes three minutes
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_event_to_reconcile_seconds_bucket{controller="xbuckets",le="5"}', values: 0+1x120}
  - {series: 'crosswatch_event_to_reconcile_seconds_count{controller="xbuckets"}', values: 0+1x20 500+500x5 3001+1x93}
  - {series: 'crosswatch_composites_waiting{controller="xbuckets"}', values: 0x19 3000-500x6 0x93}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples: []

- name: one object of each of three controllers fails once a minute
  interval: 30s
  input_series:
  - *leader
  - {series: 'controller_runtime_reconcile_errors_total{controller="xbuckets",job="crosswatch"}', values: 0+0.5x120}
  - {series: 'controller_runtime_reconcile_errors_total{controller="revisions",job="crosswatch"}', values: 0+0.5x120}
  - {series: 'controller_runtime_reconcile_errors_total{controller="roles",job="crosswatch-rbac-manager"}', values: 0+0.5x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchControllerErrors",controller="xbuckets"}', value: 930}
    - {labels: '{alertname="CrosswatchControllerErrors",controller="revisions"}', value: 930}
    - {labels: '{alertname="CrosswatchControllerErrors",controller="roles"}', value: 930}

- name: errors are brief, rare or those of another operator
  interval: 30s
  input_series:
  - *leader
  - {series: 'controller_runtime_reconcile_errors_total{controller="xbuckets",job="crosswatch"}', values: 0+100x16 1600x104}
  - {series: 'controller_runtime_reconcile_errors_total{controller="xclusters",job="crosswatch"}', values: 0x19 1x19 2x19 3x19 4x19 5x19}
  - {series: 'controller_runtime_reconcile_errors_total{controller="instances",job="provider-aws"}', values: 0+1x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples: []

- name: two XRs are in a loop
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_circuits_open{controller="xbuckets",pod="crosswatch-0"}', values: 0x10 2x110}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchLoops",controller="xbuckets"}', value: 1230}

- name: an XR is in a loop for ten minutes, then another
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_circuits_open{controller="xbuckets",pod="crosswatch-0"}', values: 1x20 0x100}
  - {series: 'crosswatch_circuits_open{controller="xclusters",pod="crosswatch-0"}', values: 0x30 1x20 0x70}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples: []

- name: publishing has stopped
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_publication_interval_seconds{pod="crosswatch-0"}', values: 30x120}
  - {series: 'crosswatch_publication_success_timestamp_seconds{pod="crosswatch-0"}', values: 0+30x20 600x100}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchPublicationStale"}', value: 1080}

- name: nothing was ever published
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_publication_interval_seconds{pod="crosswatch-0"}', values: 30x120}
  - {series: 'crosswatch_publication_success_timestamp_seconds{pod="crosswatch-0"}', values: 0x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchPublicationStale"}', value: 480}

- name: every third publication succeeds
  interval: 30s
  input_series:
  - *leader
  - {series: 'crosswatch_publication_interval_seconds{pod="crosswatch-0"}', values: 30x120}
  - {series: 'crosswatch_publication_success_timestamp_seconds{pod="crosswatch-0"}', values: 0x2 90x2 180x2 270x2 360x2 450x2 540x2 630x2 720x2 810x2 900x2 990x2 1080x2 1170x2 1260x2 1350x2 1440x2 1530x2 1620x2 1710x2 1800x2 1890x2 1980x2 2070x2 2160x2 2250x2 2340x2 2430x2 2520x2 2610x2 2700x2 2790x2 2880x2 2970x2 3060x2 3150x2 3240x2 3330x2 3420x2 3510x2 3600x2}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples: []

- name: one of two replicas needs more and more memory
  interval: 30s
  input_series:
  - *leader
  - {series: 'go_gc_heap_live_bytes{job="crosswatch",pod="crosswatch-0"}', values: 400e6x120}
  - {series: 'go_gc_gomemlimit_bytes{job="crosswatch",pod="crosswatch-0"}', values: 1e9x120}
  - {series: 'go_gc_heap_live_bytes{pod="crosswatch-1",job="crosswatch"}', values: 800e6 810e6x119}
  - {series: 'go_gc_gomemlimit_bytes{pod="crosswatch-1",job="crosswatch"}', values: 1e9x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="CrosswatchMemoryNearLimit",pod="crosswatch-1"}', value: 930}

- name: high resident memory with a small live heap
  interval: 30s
  input_series:
  - *leader
  - {series: 'go_gc_heap_live_bytes{job="crosswatch",pod="crosswatch-0"}', values: 400e6x120}
  - {series: 'go_gc_gomemlimit_bytes{job="crosswatch",pod="crosswatch-0"}', values: 1e9x120}
  - {series: 'process_resident_memory_bytes{job="crosswatch",pod="crosswatch-0"}', values: 990e6x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples: []

- name: a replica without a limit needs much memory
  interval: 30s
  input_series:
  - *leader
  - {series: 'go_gc_heap_live_bytes{job="crosswatch",pod="crosswatch-0"}', values: 9e12x120}
  - {series: 'go_gc_gomemlimit_bytes{job="crosswatch",pod="crosswatch-0"}', values: 9223372036854775807x120}
  promql_expr_test:
  - expr: *first-firing
    eval_time: 1h
    exp_samples: []
