apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - bases/apiextensions.crossplane.io_compositeresourcedefinitions.yaml
  - bases/apiextensions.crossplane.io_compositionrevisions.yaml
  - bases/apiextensions.crossplane.io_compositions.yaml
  - bases/apiextensions.crossplane.io_environmentconfigs.yaml
  - bases/apiextensions.crossplane.io_managedresourceactivationpolicies.yaml
  - bases/apiextensions.crossplane.io_managedresourcedefinitions.yaml
  - bases/crosswatch.io_dependencywatchstatuses.yaml
  - bases/crosswatch.io_watchpolicies.yaml
  - bases/pkg.crossplane.io_deploymentruntimeconfigs.yaml
  - bases/pkg.crossplane.io_functionrevisions.yaml
  - bases/pkg.crossplane.io_functions.yaml
