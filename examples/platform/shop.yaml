# A shop consists of two nested XRs, and a ClusterUsage that orders their deletion.
apiVersion: apiextensions.crossplane.io/v1
kind: CompositeResourceDefinition
metadata:
  name: xshops.platform.example.org
spec:
  group: platform.example.org
  names: {kind: XShop, plural: xshops}
  claimNames: {kind: Shop, plural: shops}
  # With foreground deletion, the XFrontend exists until its own resources are deleted.
  defaultCompositeDeletePolicy: Foreground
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
  name: xshops.platform.example.org
spec:
  compositeTypeRef: {apiVersion: platform.example.org/v1, kind: XShop}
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
          apiVersion: platform.example.org/v1
          kind: XDatabase
          metadata:
            name: {{ $xr.metadata.name }}-database
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: database
          spec:
            size: {{ $xr.spec.size }}
          ---
          apiVersion: platform.example.org/v1
          kind: XFrontend
          metadata:
            name: {{ $xr.metadata.name }}-frontend
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: frontend
          spec:
            size: {{ $xr.spec.size }}
          ---
          apiVersion: protection.crossplane.io/v1beta1
          kind: ClusterUsage
          metadata:
            name: {{ $xr.metadata.name }}
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: frontend-uses-database
          spec:
            replayDeletion: true
            of:
              apiVersion: platform.example.org/v1
              kind: XDatabase
              resourceSelector: {matchControllerRef: true}
            by:
              apiVersion: platform.example.org/v1
              kind: XFrontend
              resourceSelector: {matchControllerRef: true}
  - step: ready
    functionRef: {name: function-auto-ready}
