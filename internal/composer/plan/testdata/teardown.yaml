# A teardown is consent to delete protected data, but each deletion and its end need a verification.
observed:
  db: {apiVersion: sql.example.org/v1, kind: Database, metadata: {annotations: {crossplane.io/external-name: orders}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
reconciles:
- {desired: {db: {}}, xr: {metadata: {deletionTimestamp: "2026-01-01T00:00:00Z"}}}
- {after: 1s}
- {after: 10s}
- {after: 1s}
- {after: 1s, lag: a watch is behind}
- {after: 2s}
