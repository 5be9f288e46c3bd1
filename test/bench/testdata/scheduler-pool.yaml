# The clusters and replicas of all variants. They do not call the last function of the scheduler's
# pipeline, so the benchmark counts only the pipeline runs of ModelDeployments.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: inferenceclusters
  annotations:
    crosswatch.io/response-ttl: 24h
spec:
  compositeTypeRef: {apiVersion: inference.example.org/v1alpha1, kind: InferenceCluster}
  mode: Pipeline
  pipeline:
  - step: compose
    functionRef: {name: function-go-templating}
    input:
      apiVersion: gotemplating.fn.crossplane.io/v1beta1
      kind: GoTemplate
      source: Inline
      inline:
        template: |
          apiVersion: inference.example.org/v1alpha1
          kind: InferenceCluster
          status:
            gpus: {{ .observed.composite.resource.spec.gpus }}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: modelreplicas
  annotations:
    crosswatch.io/response-ttl: 24h
spec:
  compositeTypeRef: {apiVersion: inference.example.org/v1alpha1, kind: ModelReplica}
  mode: Pipeline
  pipeline:
  - step: compose
    functionRef: {name: function-go-templating}
    input:
      apiVersion: gotemplating.fn.crossplane.io/v1beta1
      kind: GoTemplate
      source: Inline
      inline:
        template: |
          apiVersion: inference.example.org/v1alpha1
          kind: ModelServer
          metadata:
            name: {{ .observed.composite.resource.metadata.name }}
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: server
              {{- with index .observed "resources" }}{{ if index .server.resource "status" }}
              gotemplating.fn.crossplane.io/ready: "True"
              {{- end }}{{ end }}
          spec:
            clusterName: {{ .observed.composite.resource.spec.clusterName }}
