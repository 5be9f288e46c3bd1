# An unprotected resource is deleted after its grace period and a verification.
observed:
  config: {apiVersion: v1, kind: ConfigMap}
  other: {apiVersion: v1, kind: ConfigMap}
reconciles:
- {desired: {config: {}, other: {}}}
- {desired: {other: {}}}
- {desired: {other: {}}, after: 9s}
- {desired: {other: {}}, after: 1s}
