# A revert ends a hold. An old confirmation does not apply to the next one.
observed:
  db: {apiVersion: sql.example.org/v1, kind: Database, metadata: {annotations: {crossplane.io/external-name: orders}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
reconciles:
- {}
- {after: 1m, desired: {db: {}}}
- {after: 1m, xr: {metadata: {annotations: {crosswatch.io/prune: id1}}}}
- {after: 1m}
