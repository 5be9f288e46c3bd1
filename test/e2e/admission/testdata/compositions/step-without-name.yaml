# Every step must have a name.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: step-without-name
spec:
  compositeTypeRef:
    apiVersion: shop.example.org/v1
    kind: App
  mode: Pipeline
  pipeline:
  - step: ""
    functionRef:
      name: deploy
