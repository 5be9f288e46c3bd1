# A valid object is admitted without warnings.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: valid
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
      - {requirementName: settings, apiVersion: v1, kind: ConfigMap, namespace: default, name: settings}
