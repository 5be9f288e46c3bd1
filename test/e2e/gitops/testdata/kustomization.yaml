# Argo CD's CRDs and settings. The suite copies ARGOCD to argocd.yaml, and runs the servers itself.
namespace: argocd
resources: [argocd.yaml]
components: [../../../../examples/gitops/argocd/health]
patches:
- target: {group: apps}
  patch: '{apiVersion: apps/v1, kind: Deployment, metadata: {name: any}, $patch: delete}'
- target: {kind: CustomResourceDefinition, name: applicationsets.argoproj.io}
  patch: '{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: any}, $patch: delete}'
- patch: '{apiVersion: v1, kind: Secret, metadata: {name: argocd-secret}, stringData: {server.secretkey: unused}}'
