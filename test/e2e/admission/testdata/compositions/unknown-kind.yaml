# The kind may be installed later.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: unknown-kind
spec:
  compositeTypeRef:
    apiVersion: shop.example.org/v1
    kind: App
  mode: Pipeline
  pipeline:
  - step: deploy
    functionRef:
      name: deploy
    requirements:
      requiredResources:
      - {requirementName: clusters, apiVersion: infra.example.org/v1, kind: Cluster}
