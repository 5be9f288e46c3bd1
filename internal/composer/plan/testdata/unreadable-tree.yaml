# A managed resource stays while the objects under its root cannot be read. A ConfigMap does not.
observed:
  reader: {apiVersion: sql.example.org/v1, kind: Role, metadata: {annotations: {crossplane.io/external-name: reader}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
  config: {apiVersion: v1, kind: ConfigMap}
reconciles:
- {unreadable: forbidden}
- {after: 10s, unreadable: forbidden}
