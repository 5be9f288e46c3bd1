# name and matchLabels are mutually exclusive.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: name-and-labels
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
      - {requirementName: a, apiVersion: v1, kind: ConfigMap, name: a, matchLabels: {a: b}}
