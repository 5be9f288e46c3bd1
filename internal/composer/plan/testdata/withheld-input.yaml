# Nothing is deleted while a function lacks its input.
observed:
  config: {apiVersion: v1, kind: ConfigMap}
reconciles:
- {withheld: secrets}
- {after: 1h, withheld: secrets}
- {after: 1s}
- {after: 10s}
