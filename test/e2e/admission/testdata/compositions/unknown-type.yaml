# The XRD may be applied later.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: unknown-type
spec:
  compositeTypeRef:
    apiVersion: shop.example.org/v1
    kind: Bill
  mode: Pipeline
  pipeline:
  - step: deploy
    functionRef:
      name: deploy
