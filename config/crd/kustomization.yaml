apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
# Deleting a CRD deletes its objects, so Argo CD and Flux must never prune one.
commonAnnotations:
  argocd.argoproj.io/sync-options: Prune=false,Delete=false
  kustomize.toolkit.fluxcd.io/prune: disabled
resources:
  - bases/apiextensions.crossplane.io_compositeresourcedefinitions.yaml
  - bases/apiextensions.crossplane.io_compositionrevisions.yaml
  - bases/apiextensions.crossplane.io_compositions.yaml
  - bases/apiextensions.crossplane.io_environmentconfigs.yaml
  - bases/apiextensions.crossplane.io_managedresourceactivationpolicies.yaml
  - bases/apiextensions.crossplane.io_managedresourcedefinitions.yaml
  - bases/crosswatch.io_dependencywatchstatuses.yaml
  - bases/crosswatch.io_protectionpolicies.yaml
  - bases/crosswatch.io_rolloutpolicies.yaml
  - bases/crosswatch.io_watchpolicies.yaml
  - bases/ops.crossplane.io_cronoperations.yaml
  - bases/ops.crossplane.io_operations.yaml
  - bases/ops.crossplane.io_watchoperations.yaml
  - bases/pkg.crossplane.io_configurationrevisions.yaml
  - bases/pkg.crossplane.io_configurations.yaml
  - bases/pkg.crossplane.io_deploymentruntimeconfigs.yaml
  - bases/pkg.crossplane.io_functionrevisions.yaml
  - bases/pkg.crossplane.io_functions.yaml
  - bases/pkg.crossplane.io_imageconfigs.yaml
  - bases/pkg.crossplane.io_locks.yaml
  - bases/pkg.crossplane.io_providerrevisions.yaml
  - bases/pkg.crossplane.io_providers.yaml
  - bases/apiextensions.crossplane.io_usages.yaml
  - bases/protection.crossplane.io_clusterusages.yaml
  - bases/protection.crossplane.io_usages.yaml
