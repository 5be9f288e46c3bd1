# A component for the kustomization that installs Argo CD. It adds the health script for Crosswatch's
# kinds, and copies it for the platform's.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
- ../../../../config/argocd
patches:
- patch: |-
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: argocd-cm
    data:
      application.resourceTrackingMethod: annotation
replacements:
- source:
    kind: ConfigMap
    name: argocd-cm
    fieldPath: data.[resource.customizations.health.pkg.crossplane.io_Provider]
  targets:
  - select: {kind: ConfigMap, name: argocd-cm}
    options: {create: true}
    fieldPaths:
    - data.[resource.customizations.health.platform.example.org_Store]
    - data.[resource.customizations.health.platform.example.org_XStore]
