apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: crosswatch, namespace: flux-system}
spec:
  releaseName: crosswatch
  targetNamespace: crossplane-system
  storageNamespace: crossplane-system
  install: {createNamespace: true}
  interval: 10m
  chart:
    spec:
      sourceRef: {kind: GitRepository, name: platform}
      chart: ./charts/crosswatch
      reconcileStrategy: Revision
      valuesFiles: [./charts/crosswatch/values.yaml, ./examples/gitops/values.yaml]
