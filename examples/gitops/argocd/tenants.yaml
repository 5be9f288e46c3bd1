apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: tenants
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.org/platform.git
    targetRevision: main
    path: examples/gitops/tenants
    directory: {recurse: true}
  destination: {server: "https://kubernetes.default.svc"}
  syncPolicy:
    automated: {prune: true, selfHeal: true}
    syncOptions: [ServerSideApply=true]
    # The first sync fails until the platform's kinds exist.
    retry: {limit: -1, refresh: true, backoff: {duration: 5s, factor: 2, maxDuration: 30s}}
