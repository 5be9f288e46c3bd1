# A new external name for a database holds the login that the same change omits.
observed:
  db: {apiVersion: sql.example.org/v1, kind: Database, metadata: {annotations: {crossplane.io/external-name: orders}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
  reader: {apiVersion: sql.example.org/v1, kind: Role, metadata: {annotations: {crossplane.io/external-name: reader}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
reconciles:
- {desired: &typo {db: {metadata: {annotations: {crossplane.io/external-name: order}}}}}
- {after: 1m, desired: *typo}
