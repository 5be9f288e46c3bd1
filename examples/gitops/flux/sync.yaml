apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: platform, namespace: flux-system}
spec:
  url: https://git.example.org/platform.git
  ref: {branch: main}
  interval: 1m
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: crosswatch, namespace: flux-system}
spec:
  sourceRef: {kind: GitRepository, name: platform}
  path: ./examples/gitops/flux/crosswatch
  interval: 10m
  retryInterval: 1m
  prune: true
  wait: true
  timeout: 5m
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: packages, namespace: flux-system}
spec:
  sourceRef: {kind: GitRepository, name: platform}
  path: ./examples/gitops/platform/packages
  dependsOn: [{name: crosswatch}]
  interval: 10m
  retryInterval: 1m
  prune: true
  wait: true
  timeout: 5m
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: apis, namespace: flux-system}
spec:
  sourceRef: {kind: GitRepository, name: platform}
  path: ./examples/gitops/platform/apis
  dependsOn: [{name: packages}]
  interval: 10m
  retryInterval: 1m
  prune: true
  wait: true
  timeout: 5m
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: tenants, namespace: flux-system}
spec:
  sourceRef: {kind: GitRepository, name: platform}
  path: ./examples/gitops/tenants
  dependsOn: [{name: apis}]
  interval: 10m
  retryInterval: 1m
  prune: true
  wait: true
  timeout: 5m
