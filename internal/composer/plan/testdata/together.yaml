# A database keeps the login that was omitted with it, but not one that is omitted later.
observed:
  db: {apiVersion: sql.example.org/v1, kind: Database, metadata: {annotations: {crossplane.io/external-name: orders}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
  reader: {apiVersion: sql.example.org/v1, kind: Role, metadata: {annotations: {crossplane.io/external-name: reader}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
  writer: {apiVersion: sql.example.org/v1, kind: Role, metadata: {annotations: {crossplane.io/external-name: writer}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
reconciles:
- {desired: {writer: {}}}
- {after: 1m}
- {after: 10s}
