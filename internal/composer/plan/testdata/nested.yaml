# A nested XR is held for the data below it. To orphan that, the prune first stops the XR's pipeline.
observed:
  storage: {apiVersion: example.org/v1, kind: Storage, spec: {crossplane: {resourceRefs: []}}}
below:
  storage:
    db: {apiVersion: sql.example.org/v1, kind: Database, metadata: {annotations: {crossplane.io/external-name: orders, crosswatch.io/prune: "orphan:id1"}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
reconciles:
- {}
- {after: 10s, xr: {metadata: {annotations: {crosswatch.io/prune: id1}}}}
- {after: 1s}
- {after: 1s, edit: {storage: {status: {conditions: [{type: Synced, status: "False", reason: ReconcilePaused}]}}}}
- {after: 1s}
