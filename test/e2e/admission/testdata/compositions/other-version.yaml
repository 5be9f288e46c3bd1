# The Composition does not target the referenceable version.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: other-version
spec:
  compositeTypeRef:
    apiVersion: shop.example.org/v2
    kind: App
  mode: Pipeline
  pipeline:
  - step: deploy
    functionRef:
      name: deploy
