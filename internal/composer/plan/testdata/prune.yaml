# A prune deletes the login, then the database, and the credentials last.
observed:
  db: {apiVersion: sql.example.org/v1, kind: Database, metadata: {annotations: {crossplane.io/external-name: orders}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
  reader: {apiVersion: sql.example.org/v1, kind: Role, metadata: {annotations: {crossplane.io/external-name: reader}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
  password: {apiVersion: v1, kind: Secret}
reconciles:
- {}
- {after: 10s, xr: {metadata: {annotations: {crosswatch.io/prune: id1}}}}
- {after: 1s}
- {after: 1s}
- {after: 1s}
- {after: 1s}
