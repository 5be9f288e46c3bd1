# An XR that never composed delays the omission that came with it, but not one a day later.
observed:
  storage: {apiVersion: example.org/v1, kind: Unready, metadata: {creationTimestamp: "2026-01-01T00:00:00Z"}}
  moved: {apiVersion: sql.example.org/v1, kind: Role, metadata: {annotations: {crossplane.io/external-name: moved}}, spec: {forProvider: {}, managementPolicies: ["*"]}}
  unrelated: {apiVersion: sql.example.org/v1, kind: Role, metadata: {annotations: {crossplane.io/external-name: unrelated}}, spec: {forProvider: {}, managementPolicies: ["*"]}}
reconciles:
- {desired: {storage: {}, unrelated: {}}}
- {after: 24h, desired: {storage: {}}}
- {after: 10s, desired: {storage: {}}}
