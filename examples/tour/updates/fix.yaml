apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: logs
  annotations: {crosswatch.io/moved: '{"bucket": "archive"}'}
spec:
  compositeTypeRef: {apiVersion: platform.example.org/v1, kind: LogStore}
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
          {{- $xr := .observed.composite.resource }}
          {{- if eq $xr.spec.storage "durable" }}
          apiVersion: storage.example.org/v1
          kind: Bucket
          metadata:
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: archive
              # A LogStore is cluster-scoped. For a namespaced XR or a claim, add the namespace.
              crossplane.io/external-name: {{ quote $xr.metadata.name }}
          spec:
            forProvider:
              description: {{ quote $xr.spec.description }}
              encryptionKey: logs
          {{- end }}
  - step: ready
    functionRef: {name: function-auto-ready}
