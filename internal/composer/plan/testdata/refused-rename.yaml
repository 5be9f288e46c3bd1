# A new external name for a database stops the whole change, until a user confirms it on the database.
observed:
  db: {apiVersion: sql.example.org/v1, kind: Database, metadata: {annotations: {crossplane.io/external-name: orders}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
  policy: {apiVersion: sql.example.org/v1, kind: Policy, metadata: {annotations: {crossplane.io/external-name: access}}, spec: {forProvider: {database: orders}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
  reader: {apiVersion: sql.example.org/v1, kind: Role, metadata: {annotations: {crossplane.io/external-name: reader}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
reconciles:
- desired: &renamed
    db: &name {metadata: {annotations: {crossplane.io/external-name: order}}}
    policy: {spec: {forProvider: {database: order}}}
- {after: 1m, desired: *renamed}
- {after: 1m, desired: *renamed, edit: {db: *name}}
