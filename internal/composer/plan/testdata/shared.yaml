# A resource that shares its external resource with its successor is paused, and resumed by a revert.
observed:
  old: {apiVersion: sql.example.org/v1, kind: Role, metadata: {annotations: {crossplane.io/external-name: reader}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}
reconciles:
- {desired: {new: {apiVersion: sql.example.org/v1, kind: Role, metadata: {annotations: {crossplane.io/external-name: reader}}, spec: {forProvider: {}, providerConfigRef: {name: default}, managementPolicies: ["*"]}}}}
- {after: 1s, desired: {old: {}}}
- {after: 1s, desired: {old: {}}}
