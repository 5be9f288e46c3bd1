apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: databases
spec:
  compositeTypeRef:
    apiVersion: example.org/v1
    kind: XDatabase
  mode: Pipeline
  pipeline:
  - step: compose
    functionRef:
      name: scripted
    input:
      apiVersion: test.crosswatch.io/v1
      kind: Script
      require:
        plan: {apiVersion: v1, kind: ConfigMap, namespace: default, name: plan}
      show:
        size: requiredResources.plan.items.0.resource.data.size
      desire:
        settings:
          object: {apiVersion: v1, kind: ConfigMap, metadata: {namespace: default}, data: {engine: postgres}}
