# An update that turns "orphans" into "destroys" waits like a deletion.
observed:
  db: {apiVersion: sql.example.org/v1, kind: Database, metadata: {annotations: {crossplane.io/external-name: orders}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: [Observe, Create, Update]}}
reconciles:
- {desired: &all {db: {spec: {managementPolicies: ["*"]}}}}
- {after: 10s, desired: *all, lag: a watch is behind}
- {after: 2s, desired: *all}
- {after: 10s, desired: *all}
