apiVersion: crosswatch.io/v1alpha1
kind: RolloutPolicy
metadata:
  name: stores
  annotations:
    argocd.argoproj.io/sync-wave: "1"
spec:
  compositionRef: {name: stores}
  settlingTime: 2m
  steps:
  - {namespaceSelector: {matchLabels: {env: dev}}, soak: 10m}
  - {approval: Manual} # The remaining XRs follow the last step.
