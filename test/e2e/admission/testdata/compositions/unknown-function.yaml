# The Function may be installed later.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: unknown-function
spec:
  compositeTypeRef:
    apiVersion: shop.example.org/v1
    kind: App
  mode: Pipeline
  pipeline:
  - step: deploy
    functionRef:
      name: function-auto-ready
