# A ConfigMap in the namespace of the claim stands in for a real database.
apiVersion: apiextensions.crossplane.io/v1
kind: CompositeResourceDefinition
metadata:
  name: xdatabases.platform.example.org
spec:
  group: platform.example.org
  names: {kind: XDatabase, plural: xdatabases}
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              size: {type: string, enum: [small, large], default: small}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: xdatabases.platform.example.org
spec:
  compositeTypeRef: {apiVersion: platform.example.org/v1, kind: XDatabase}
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
          apiVersion: v1
          kind: ConfigMap
          metadata:
            name: {{ index $xr.metadata.labels "crossplane.io/claim-name" }}-database
            namespace: {{ index $xr.metadata.labels "crossplane.io/claim-namespace" }}
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: database
              gotemplating.fn.crossplane.io/ready: "True"
          data:
            size: {{ $xr.spec.size }}
