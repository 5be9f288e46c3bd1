# Function pods run here with Crossplane's default security context, which meets
# the baseline Pod Security level. The operator's own pod meets the restricted level.
apiVersion: v1
kind: Namespace
metadata:
  name: crosswatch-system
  # The namespace holds the providers and their Secrets, so Argo CD and Flux must never prune it.
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/name: crosswatch
    pod-security.kubernetes.io/enforce: baseline
    pod-security.kubernetes.io/enforce-version: latest
    pod-security.kubernetes.io/warn: baseline
    pod-security.kubernetes.io/warn-version: latest
