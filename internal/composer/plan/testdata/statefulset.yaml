# A StatefulSet with volume claim templates is held with its password until a revert.
observed:
  db: {apiVersion: apps/v1, kind: StatefulSet, spec: {volumeClaimTemplates: [{metadata: {name: data}}]}}
  password: {apiVersion: v1, kind: Secret}
reconciles:
- {}
- {after: 1h}
- {after: 1s, desired: {db: {}, password: {}}}
