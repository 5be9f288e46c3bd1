# A ConfigMap in the namespace of the claim stands in for a real frontend.
apiVersion: apiextensions.crossplane.io/v1
kind: CompositeResourceDefinition
metadata:
  name: xfrontends.platform.example.org
spec:
  group: platform.example.org
  names: {kind: XFrontend, plural: xfrontends}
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
  name: xfrontends.platform.example.org
spec:
  compositeTypeRef: {apiVersion: platform.example.org/v1, kind: XFrontend}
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
            name: {{ index $xr.metadata.labels "crossplane.io/claim-name" }}-frontend
            namespace: {{ index $xr.metadata.labels "crossplane.io/claim-namespace" }}
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: frontend
              gotemplating.fn.crossplane.io/ready: "True"
          data:
            size: {{ $xr.spec.size }}
