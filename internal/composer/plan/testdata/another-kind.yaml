# A ConfigMap that becomes a Secret is held. It is not data, so it holds nothing else.
observed:
  settings: {apiVersion: v1, kind: ConfigMap}
  reader: {apiVersion: sql.example.org/v1, kind: Role, metadata: {annotations: {crossplane.io/external-name: reader}}, spec: {forProvider: {}, managementPolicies: ["*"]}}
reconciles:
- {desired: {settings: {kind: Secret}}}
- {after: 10s, desired: {settings: {kind: Secret}}}
