# With --orphan, a prune first stores the policy, and deletes the object in the next reconcile.
observed:
  db: {apiVersion: sql.example.org/v1, kind: Database, metadata: {annotations: {crossplane.io/external-name: orders}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
reconciles:
- {}
- {after: 10s, xr: {metadata: {annotations: {crosswatch.io/prune: id1}}}, edit: {db: {metadata: {annotations: {crosswatch.io/prune: "orphan:id1"}}}}}
- {after: 1s}
