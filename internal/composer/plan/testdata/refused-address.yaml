# Each part of a protected address is refused, also if Crossplane wrote it client-side. An unprotected one is not.
observed:
  db: {apiVersion: sql.example.org/v1, kind: Database, metadata: {finalizers: [provider], annotations: {crossplane.io/external-name: orders}}, spec: {forProvider: {region: north, project: shop, namespace: data, location: West Europe}, providerConfigRef: {name: production}, managementPolicies: ["*"]}}
  legacy: {apiVersion: sql.example.org/v1, kind: Database, metadata: {finalizers: [provider], annotations: {crossplane.io/external-name: invoices}}, spec: {forProvider: {region: north}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
  reader: {apiVersion: sql.example.org/v1, kind: Role, metadata: {annotations: {crossplane.io/external-name: reader}}, spec: {forProvider: {}, providerConfigRef: {name: production}, managementPolicies: ["*"]}}
managers: {legacy: crossplane}
reconciles:
- desired: {db: &default {spec: {providerConfigRef: null}}, legacy: {metadata: {annotations: {crossplane.io/external-name: order}}}, reader: *default}
- desired: {db: {spec: {forProvider: {region: south, project: null, namespace: "", location: eastus}}}, legacy: {spec: {forProvider: {region: null}}}, reader: {}}
- desired: {db: {spec: {forProvider: {location: westeurope}}}, legacy: *default, reader: *default}
