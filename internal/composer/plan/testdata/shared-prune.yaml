# A plain prune destroys an unprotected resource that may be shared. Case does not tell IDs apart.
observed:
  kept: {apiVersion: sql.example.org/v1, kind: RolePolicy, metadata: {annotations: {crossplane.io/external-name: read}}, spec: {forProvider: {}, managementPolicies: ["*"]}, status: {atProvider: {id: "read"}}}
  removed: {apiVersion: sql.example.org/v1, kind: RolePolicy, metadata: {annotations: {crossplane.io/external-name: read}}, spec: {forProvider: {}, managementPolicies: ["*"]}, status: {atProvider: {id: "READ"}}}
reconciles:
- {desired: {kept: {}}}
- {after: 10s, desired: {kept: {}}, xr: {metadata: {annotations: {crosswatch.io/prune: id1}}}}
- {after: 2s, desired: {kept: {}}}
