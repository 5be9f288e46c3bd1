# The API server drops the matchLabels: null that a chart renders for a missing value. An empty one asks for all Secrets on purpose.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: all-secrets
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
      - {requirementName: missing-value, apiVersion: v1, kind: Secret}
      - {requirementName: one-namespace, apiVersion: v1, kind: Secret, namespace: shop}
      - {requirementName: on-purpose, apiVersion: v1, kind: Secret, matchLabels: {}}
      - {requirementName: named, apiVersion: v1, kind: Secret, namespace: shop, name: token}
      - {requirementName: other-kind, apiVersion: v1, kind: ConfigMap}
