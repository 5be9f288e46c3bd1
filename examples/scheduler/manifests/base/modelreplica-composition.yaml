apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: modelreplicas
  annotations:
    crosswatch.io/response-ttl: 24h
spec:
  compositeTypeRef:
    apiVersion: inference.example.org/v1alpha1
    kind: ModelReplica
  mode: Pipeline
  pipeline:
  - step: compose
    functionRef:
      name: scheduler
