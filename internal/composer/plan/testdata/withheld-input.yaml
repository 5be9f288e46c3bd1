# Withheld matches cause a warning, and delay no deletion.
observed:
  config: {apiVersion: v1, kind: ConfigMap}
reconciles:
- {withheld: secrets}
- {after: 10s, withheld: secrets}
