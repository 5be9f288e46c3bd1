apiVersion: v1
kind: Namespace
metadata:
  name: dev
  labels: {env: dev}
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
---
# Its buckets are protected, so removing this claim fails the sync. To destroy them, first commit
# the annotation crosswatch.io/allow-deletion: "true", and wait until it has synced.
apiVersion: platform.example.org/v1
kind: Store
metadata:
  name: invoices
  namespace: dev
spec:
  region: eu-west-1
