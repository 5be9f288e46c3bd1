apiVersion: v1
kind: Namespace
metadata:
  name: prod
  labels: {env: prod}
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
---
apiVersion: platform.example.org/v1
kind: Store
metadata:
  name: invoices
  namespace: prod
spec:
  region: eu-west-1
---
# Denies even a confirmed deletion of the claim, by any tool or user.
apiVersion: protection.crossplane.io/v1beta1
kind: Usage
metadata:
  name: keep-invoices
  namespace: prod
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  of: {apiVersion: platform.example.org/v1, kind: Store, resourceRef: {name: invoices}}
  reason: production data
