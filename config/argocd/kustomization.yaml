# A component for the kustomization that installs Argo CD. See docs/operate/gitops.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
- name: argocd-cm
  behavior: merge
  options:
    disableNameSuffixHash: true
  files:
  - resource.customizations.health.apiextensions.crossplane.io_CompositeResourceDefinition=health.lua
  - resource.customizations.health.pkg.crossplane.io_Configuration=health.lua
  - resource.customizations.health.pkg.crossplane.io_Function=health.lua
  - resource.customizations.health.pkg.crossplane.io_Provider=health.lua
  - resource.customizations.health.ops.crossplane.io_Operation=health.lua
  - resource.customizations.health.ops.crossplane.io_CronOperation=health.lua
  - resource.customizations.health.ops.crossplane.io_WatchOperation=health.lua
  - resource.customizations.health.crosswatch.io_RolloutPolicy=health.lua
  # Add a line for each of your XR and claim kinds:
  # - resource.customizations.health.platform.example.org_Database=health.lua
