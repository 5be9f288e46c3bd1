# A watch that is behind holds a deletion, and restarts its grace period once it has caught up.
observed:
  config: {apiVersion: v1, kind: ConfigMap}
reconciles:
- {}
- {after: 10s, lag: a watch is behind}
- {after: 2s}
- {after: 10s}
