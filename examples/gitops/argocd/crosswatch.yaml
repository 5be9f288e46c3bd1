apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: crosswatch
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.org/platform.git
    targetRevision: main
    path: charts/crosswatch
    helm: {valueFiles: [/examples/gitops/values.yaml]}
  destination: {server: "https://kubernetes.default.svc", namespace: crossplane-system}
  syncPolicy:
    automated: {prune: true, selfHeal: true}
    syncOptions: [ServerSideApply=true, CreateNamespace=true]
    # With refresh, a retry uses the latest commit.
    retry: {limit: -1, refresh: true, backoff: {duration: 5s, factor: 2, maxDuration: 30s}}
