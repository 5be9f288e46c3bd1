# The operator lacks RBAC permissions to watch the required kind.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: forbidden-kind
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
      - {requirementName: nodes, apiVersion: v1, kind: Node}
