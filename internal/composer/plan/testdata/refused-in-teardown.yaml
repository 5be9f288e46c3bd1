# A teardown skips a refused update, and goes on deleting.
observed:
  db: {apiVersion: sql.example.org/v1, kind: Database, metadata: {annotations: {crossplane.io/external-name: orders}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
  reader: {apiVersion: sql.example.org/v1, kind: Role, metadata: {annotations: {crossplane.io/external-name: reader}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
reconciles:
- {desired: &renamed {db: {metadata: {annotations: {crossplane.io/external-name: order}}}}, xr: {metadata: {deletionTimestamp: "2026-01-01T00:00:00Z"}}}
- {after: 10s, desired: *renamed}
