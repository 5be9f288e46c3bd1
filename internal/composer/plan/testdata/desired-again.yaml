# A resource that is desired again gets a new grace period.
observed:
  config: {apiVersion: v1, kind: ConfigMap}
reconciles:
- {}
- {after: 9s, desired: {config: {}}}
- {after: 1s}
- {after: 10s}
