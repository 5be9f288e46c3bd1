# Requirement names must be unique.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: requirement-twice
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
      - {requirementName: a, apiVersion: v1, kind: ConfigMap, namespace: default, name: a}
      - {requirementName: a, apiVersion: v1, kind: ConfigMap, namespace: default, name: b}
