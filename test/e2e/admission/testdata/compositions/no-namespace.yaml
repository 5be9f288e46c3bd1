# The requirement names a ConfigMap without a namespace.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: no-namespace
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
      - {requirementName: a, apiVersion: v1, kind: ConfigMap, name: a}
