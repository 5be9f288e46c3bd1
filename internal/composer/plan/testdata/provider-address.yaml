# What a provider wrote is no refusal, unless the pipeline replaces a part other than the external name.
observed:
  db: {apiVersion: sql.example.org/v1, kind: Database, metadata: {annotations: {crossplane.io/external-name: db-4f2a}}, spec: {forProvider: {region: north}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
managers: {db: provider}
reconciles:
- desired: {db: {spec: {forProvider: {region: null}}}}
- desired: {db: {spec: {forProvider: {region: ""}}}}
- desired: {db: {spec: {forProvider: {region: south}}}}
- desired: {db: {metadata: {annotations: {crossplane.io/external-name: order}}}}
