# docs/operate/runbook.md has a section for each alert, docs/reference/metrics.md explains the
# metrics. rules_test.yaml shows when each alert fires, and when it doesn't.
#
# The objective is that 99% of changes are reconciled within 5 seconds of their due time. The alerts
# report symptoms, and the runbook leads from each to its causes.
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
    # Only the default shard's leader exports this metric. Counting the gaps in it also reports a
    # leader that runs only briefly between restarts.
    - alert: CrosswatchNoLeader
      expr: count_over_time(absent(crosswatch_shard_running)[5m:30s]) > 3
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: Crosswatch has no leader, or keeps losing it.
        description: >-
          Either no XRs are being reconciled, or Prometheus cannot scrape the leader.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchnoleader

    - alert: CrosswatchShardNotRunning
      expr: count_over_time((max without (instance, pod) (crosswatch_shard_running) == 0)[5m:30s]) > 3
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: A Crosswatch shard has no leader.
        description: >-
          The XRDs that are assigned to shard {{ $labels.shard }} are not being reconciled.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchshardnotrunning

    # Each failover interrupts the leader's gauges, which resets the "for" period of the alerts
    # below. The replicas crash in turn as they become the leader, so their restarts are summed.
    # A rolling update does not count, because each new pod starts a new series.
    - alert: CrosswatchRestarting
      expr: sum without (instance, pod) (changes(process_start_time_seconds{job=~"crosswatch|crosswatch-rbac-manager"}[1h])) >= 3
      labels:
        severity: warning
      annotations:
        summary: Crosswatch keeps restarting.
        description: >-
          The pods behind Service {{ $labels.service }} have restarted {{ $value }} times in the last hour.
          Frequent restarts can keep other alerts from firing.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchrestarting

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

    # An Unwatchable kind is polled. If it cannot be listed either, its XRs are unhealthy.
    - alert: CrosswatchWatchNotActive
      expr: max without (instance, pod) (crosswatch_watches{state=~"Starting|Forbidden|NotFound|Failed"}) > 0
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: Crosswatch cannot watch a kind that XRs depend on.
        description: >-
          Watches in state {{ $labels.state }}: {{ $value }}. XRs that compose or require these kinds fail,
          or are not reconciled when the objects change.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchwatchnotactive

    # A quiet kind still gets bookmarks. On Kubernetes 1.30 they depend on etcd's progress
    # notifications, which by default can be more than 20 minutes apart.
    - alert: CrosswatchWatchSilent
      expr: min without (instance, pod) (crosswatch_watch_idle_seconds) > 1200
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: A watch receives nothing.
        description: >-
          The watch of {{ $labels.kind }} has received no event or bookmark for {{ $value | humanizeDuration }}.
          XRs that depend on this kind can be stale, although they are Healthy.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchwatchsilent

    # The histogram has only the changes that were reconciled, so the waiting XRs are added.
    # Prometheus 3 stores the bucket as 5.0. The severity is info, because a healthy pipeline can
    # take more than 5 seconds.
    - alert: CrosswatchSlowToReact
      expr: >-
        sum without (instance, pod, le) (increase(crosswatch_event_to_reconcile_seconds_bucket{le=~"5|5[.]0"}[5m]))
        / (
          sum without (instance, pod) (increase(crosswatch_event_to_reconcile_seconds_count[5m]))
          + min without (instance, pod) (crosswatch_composites_waiting)
        ) < 0.99
      for: 10m
      labels:
        severity: info
      annotations:
        summary: Changes or expired responses are reconciled late.
        description: >-
          {{ $value | humanizePercentage }} of the changes for {{ $labels.controller }} are reconciled
          within 5 seconds. The objective is 99%.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchslowtoreact

    # Controllers retry at least once a minute, so one failing object raises this alert.
    - alert: CrosswatchControllerErrors
      expr: sum without (instance, pod) (rate(controller_runtime_reconcile_errors_total{job=~"crosswatch|crosswatch-rbac-manager"}[5m])) > 0
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: A Crosswatch controller keeps failing.
        description: >-
          Reconciles of controller {{ $labels.controller }} keep failing. The conditions of its objects
          can be out of date, so read the log of {{ $labels.job }}.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchcontrollererrors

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

    - alert: CrosswatchCompositesStuck
      expr: min without (instance, pod) (crosswatch_composites_longest_unready_seconds) > 3600
      for: 5m
      labels:
        severity: info
      annotations:
        summary: An XR does not become ready, or does not finish deleting.
        description: >-
          An XR of {{ $labels.controller }} has been unready or deleting for {{ $value | humanizeDuration }}.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchcompositesstuck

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
