# A revert of one resource gives the hold a new ID. A confirmation of the old ID deletes nothing.
observed:
  orders: {apiVersion: sql.example.org/v1, kind: Database, metadata: {annotations: {crossplane.io/external-name: orders}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
  users: {apiVersion: sql.example.org/v1, kind: Database, metadata: {annotations: {crossplane.io/external-name: users}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
reconciles:
- {}
- {after: 1m, desired: {users: {}}}
- {after: 1m, desired: {users: {}}, xr: {metadata: {annotations: {crosswatch.io/prune: id1}}}}
