# The requirement's apiVersion is malformed.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: invalid-api-version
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
      - {requirementName: a, apiVersion: shop/example/v1, kind: Cart}
