# Resources with one external name are not shared if their IDs or regions differ.
observed:
  kept: {apiVersion: sql.example.org/v1, kind: RolePolicy, metadata: {annotations: {crossplane.io/external-name: read}}, spec: {forProvider: {region: east}, managementPolicies: ["*"]}, status: {atProvider: {id: "a:read"}}}
  other-id: {apiVersion: sql.example.org/v1, kind: RolePolicy, metadata: {annotations: {crossplane.io/external-name: read}}, spec: {forProvider: {}, managementPolicies: ["*"]}, status: {atProvider: {id: "b:read"}}}
  other-region: {apiVersion: sql.example.org/v1, kind: RolePolicy, metadata: {annotations: {crossplane.io/external-name: read}}, spec: {forProvider: {region: west}, managementPolicies: ["*"]}}
reconciles:
- {desired: {kept: {}}}
- {after: 10s, desired: {kept: {}}}
