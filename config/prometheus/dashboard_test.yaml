# Tests for the health tiles of dashboard.json. Run them with make test-alerts.
#
# A tile shows the value -1 as "No leader".
rule_files:
- ../../dist/tiles.json # records the query of each tile
tests:
- name: an empty installation is healthy until the operator is scaled to zero
  interval: 1m
  input_series:
  - {series: 'crosswatch_shard_running{shard="default"}', values: 1x10 stale}
  - {series: 'crosswatch_watches{state="Failed"}', values: 0x10 stale}
  - {series: crosswatch_publication_success_timestamp_seconds, values: 0+60x10 stale}
  - {series: 'crosswatch_certificate_expiration_timestamp_seconds{certificate="crossplane-root-ca"}', values: 315360000x10 stale}
  - {series: 'crosswatch_certificate_expiration_timestamp_seconds{certificate="webhook"}', values: 87000x10 stale}
  promql_expr_test:
  - expr: tile
    eval_time: 10m
    exp_samples:
    - {labels: 'tile{title="Changes reconciled within 5 s"}', value: 1}
    - {labels: 'tile{title="Waiting XRs"}', value: 0}
    - {labels: 'tile{title="Unhealthy XRs"}', value: 0}
    - {labels: 'tile{title="Unhealthy packages"}', value: 0}
    - {labels: 'tile{title="Controllers with errors"}', value: 0}
    - {labels: 'tile{title="Failed or silent watches"}', value: 0}
    - {labels: 'tile{title="XRDs not converged"}', value: 0}
    - {labels: 'tile{title="Time since last status publication"}', value: 0}
    - {labels: 'tile{title="Earliest certificate expiry"}', value: 86400}
  - expr: max(tile)
    eval_time: 11m
    exp_samples:
    - {value: -1}

- name: each tile shows its fault, and then that a shard has no leader
  interval: 1m
  input_series:
  - {series: 'crosswatch_shard_running{shard="default"}', values: 1x11}
  - {series: 'crosswatch_shard_running{shard="a"}', values: 1x10 0}
  - {series: 'crosswatch_event_to_reconcile_seconds_bucket{controller="composite/xbuckets",le="5"}', values: 0+1x11}
  - {series: 'crosswatch_event_to_reconcile_seconds_count{controller="composite/xbuckets"}', values: 0+2x11}
  - {series: 'crosswatch_composites_waiting{controller="composite/xbuckets"}', values: 20x11}
  - {series: 'crosswatch_composites_unhealthy', values: 3x11}
  - {series: 'crosswatch_package_unhealthy', values: 1x11}
  - {series: 'controller_runtime_reconcile_errors_total{controller="revisions",job="crosswatch"}', values: 0+1x11}
  - {series: 'crosswatch_watches{state="Failed"}', values: 1x11}
  - {series: 'crosswatch_watches{state="Unwatchable"}', values: 5x11}
  - {series: 'crosswatch_watch_idle_seconds{kind="Secret"}', values: 2000x11}
  - {series: 'crosswatch_watch_idle_seconds{kind="Node"}', values: 60x11}
  - {series: 'crosswatch_converged{controller="composite/xbuckets"}', values: 0x11}
  - {series: 'crosswatch_publication_success_timestamp_seconds', values: 0x11}
  - {series: 'crosswatch_certificate_expiration_timestamp_seconds{certificate="webhook"}', values: 300x11}
  promql_expr_test:
  - expr: tile
    eval_time: 10m
    exp_samples:
    - {labels: 'tile{title="Changes reconciled within 5 s"}', value: 0.25}
    - {labels: 'tile{title="Waiting XRs"}', value: 20}
    - {labels: 'tile{title="Unhealthy XRs"}', value: 3}
    - {labels: 'tile{title="Unhealthy packages"}', value: 1}
    - {labels: 'tile{title="Controllers with errors"}', value: 1}
    - {labels: 'tile{title="Failed or silent watches"}', value: 2}
    - {labels: 'tile{title="XRDs not converged"}', value: 1}
    - {labels: 'tile{title="Time since last status publication"}', value: 600}
    - {labels: 'tile{title="Earliest certificate expiry"}', value: 0}
  - expr: max(tile)
    eval_time: 11m
    exp_samples:
    - {value: -1}
