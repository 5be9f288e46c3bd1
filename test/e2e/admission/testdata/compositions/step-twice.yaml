# Step names must be unique.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: step-twice
spec:
  compositeTypeRef:
    apiVersion: shop.example.org/v1
    kind: App
  mode: Pipeline
  pipeline:
  - step: deploy
    functionRef:
      name: deploy
  - step: deploy
    functionRef:
      name: deploy
