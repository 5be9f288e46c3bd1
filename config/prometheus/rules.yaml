# docs/operate/runbook.md has a section for each alert, docs/reference/metrics.md explains the
# metrics. rules_test.yaml shows when each alert fires, and when it doesn't.
#
# Only the leader exports gauges. During a failover, Prometheus may briefly see series from two
# replicas, so the rules use the healthier value.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: crosswatch
  labels:
    app.kubernetes.io/name: crosswatch
spec:
  groups:
  - name: crosswatch
    rules:
    - alert: CrosswatchNoLeader
      expr: absent(crosswatch_shard_running) # only the default shard's leader exports it
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: Crosswatch has no leader.
        description: >-
          Either no XRs are being reconciled, or Prometheus cannot scrape the leader.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchnoleader

    - alert: CrosswatchShardNotRunning
      expr: max without (instance, pod) (crosswatch_shard_running) == 0
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: A Crosswatch shard has no leader.
        description: >-
          The XRDs that are assigned to shard {{ $labels.shard }} are not being reconciled.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchshardnotrunning

    - alert: CrosswatchNotConverged
      expr: max without (instance, pod) (crosswatch_converged) == 0
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: Crosswatch has not tracked the dependencies of all XRs of an XRD.
        description: >-
          Some XRs of {{ $labels.controller }} have not completed a reconcile since the operator
          started. They are failing or still queued, or the XRD is not Established.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchnotconverged

    - alert: CrosswatchWatchNotActive
      expr: max without (instance, pod) (crosswatch_watches{state=~"Starting|Forbidden|NotFound|Unwatchable|Failed"}) > 0
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: Crosswatch cannot watch a kind that XRs depend on.
        description: >-
          Watches in state {{ $labels.state }}: {{ $value }}. XRs that compose or require these kinds fail,
          or are not reconciled when the objects change.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchwatchnotactive

    - alert: CrosswatchSlowToReact
      expr: >-
        histogram_quantile(0.99,
          sum without (instance, pod) (rate(crosswatch_event_to_reconcile_seconds_bucket[10m]))
        ) > 5
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: Reconciles start late after dependency changes.
        description: >-
          The 99th percentile of the event-to-reconcile latency of {{ $labels.controller }} is
          {{ $value | humanizeDuration }}.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchslowtoreact

    # Crossplane exports the same metric, and may run in the same cluster.
    - alert: CrosswatchFunctionErrors
      expr: >-
        sum without (instance, pod, function_package, grpc_target, grpc_method, grpc_code, result_severity)
          (rate(function_run_function_response_total{job="crosswatch",grpc_code!="OK"}[5m]))
        / sum without (instance, pod, function_package, grpc_target, grpc_method, grpc_code, result_severity)
          (rate(function_run_function_response_total{job="crosswatch"}[5m]))
        > 0.1
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: Calls to a composition function are failing.
        description: >-
          {{ $value | humanizePercentage }} of calls to function {{ $labels.function_name }} are failing.
          XRs that use it keep their last applied state.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchfunctionerrors

    # A failing XR is retried once a minute, so this rate tolerates three failing XRs.
    - alert: CrosswatchReconcilesFail
      expr: >-
        (
          sum without (instance, pod, result) (rate(crosswatch_reconciles_total{result=~"failed|fatal"}[5m]))
            / sum without (instance, pod, result) (rate(crosswatch_reconciles_total[5m]))
          > 0.1
        )
        and sum without (instance, pod, result) (rate(crosswatch_reconciles_total{result=~"failed|fatal"}[5m])) > 0.06
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: Several XRs of an XRD are failing to reconcile.
        description: >-
          {{ $value | humanizePercentage }} of the reconciles of {{ $labels.controller }} are
          failing. The XRs keep their last applied state.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchreconcilesfail

    - alert: CrosswatchCompositesUnhealthy
      expr: min without (instance, pod) (crosswatch_composites_unhealthy) > 0
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: XRs or their composed resources are failing.
        description: >-
          Unhealthy XRs of {{ $labels.controller }}: {{ $value }}. Their Healthy condition gives the cause.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchcompositesunhealthy

    - alert: CrosswatchPackageUnhealthy
      expr: min without (instance, pod) (crosswatch_package_unhealthy) > 0
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: A package is unhealthy.
        description: >-
          {{ $labels.kind }} {{ $labels.name }} has no healthy revision for its current spec.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchpackageunhealthy

    - alert: CrosswatchDeletionsHeld
      expr: max without (instance, pod) (crosswatch_deletions_held) > 0
      for: 1m
      labels:
        severity: warning
      annotations:
        summary: Deletions of composed resources are held.
        description: >-
          The XRs of {{ $labels.controller }} keep resources that their pipelines no longer desire. Held deletions: {{ $value }}.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchdeletionsheld

    - alert: CrosswatchRolloutHalted
      expr: max without (instance, pod) (crosswatch_rollout_phase{phase=~"Halted|RolledBack|Invalid|Waiting"}) > 0
      for: 1m
      labels:
        severity: warning
      annotations:
        summary: A revision of a Composition does not reach its XRs.
        description: >-
          RolloutPolicy {{ $labels.policy }} is {{ $labels.phase }}.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchrollouthalted

    - alert: CrosswatchLoops
      expr: max without (instance, pod) (crosswatch_circuits_open) > 0
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: XRs are in an update loop.
        description: >-
          {{ $value }} XRs of {{ $labels.controller }} are throttled because of an update loop.
          Their Responsive condition identifies the affected object.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchloops

    - alert: CrosswatchAPIErrors
      expr: >-
        sum without (instance, pod, verb, reason, code) (rate(crosswatch_api_requests_total{code=~"429|5..|<error>"}[5m]))
          / sum without (instance, pod, verb, reason, code) (rate(crosswatch_api_requests_total[5m]))
        > 0.05
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: Crosswatch's API requests are failing.
        description: >-
          {{ $value | humanizePercentage }} of Crosswatch's API requests are throttled, fail with a
          server error or receive no response.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchapierrors

    - alert: CrosswatchPublicationStale
      expr: >-
        time() - max without (instance, pod) (crosswatch_publication_success_timestamp_seconds)
        > 5 * max without (instance, pod) (crosswatch_publication_interval_seconds)
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: DependencyWatchStatus objects are stale.
        description: >-
          Crosswatch has failed to update at least one DependencyWatchStatus for several intervals.
          This does not affect the reconciliation of XRs.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchpublicationstale

    - alert: CrosswatchMemoryNearLimit
      expr: go_gc_heap_live_bytes{job="crosswatch"} / go_gc_gomemlimit_bytes{job="crosswatch"} > 0.8
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: A Crosswatch replica is close to its memory limit.
        description: >-
          The live heap of {{ $labels.pod }} is {{ $value | humanizePercentage }} of its memory
          limit. Garbage collection will use more CPU, and the pod will be OOM-killed at the limit.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchmemorynearlimit
