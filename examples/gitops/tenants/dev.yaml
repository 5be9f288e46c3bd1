apiVersion: v1
kind: Namespace
metadata:
  name: dev
  labels: {env: dev}
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
---
apiVersion: platform.example.org/v1
kind: Store
metadata:
  name: invoices
  namespace: dev
spec:
  region: eu-west-1
