# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: widgets.differential.crosswatch.io
spec:
  group: differential.crosswatch.io
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              revision: {type: string}
              size: {type: string, default: small}
              ratio: {type: number}
              tags: {type: object, additionalProperties: {type: string}}
              atomicMap: {type: object, additionalProperties: {type: string}, x-kubernetes-map-type: atomic}
              nested: {type: object, additionalProperties: {type: object, additionalProperties: {type: string}}}
              atomicList: {type: array, items: {type: string}}
              set: {type: array, items: {type: string}, x-kubernetes-list-type: set}
              freeform: {type: object, x-kubernetes-preserve-unknown-fields: true}
              rules:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [name, zone]
                items:
                  type: object
                  required: [name]
                  properties:
                    name: {type: string}
                    zone: {type: string, default: east}
                    weight: {type: integer, default: 1}
          status:
            type: object
            properties:
              endpoint: {type: string}
---
# The reference engine's XR kind. The test creates the operator's XRD from the same schema.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: referenceapps.differential.crosswatch.io
spec:
  group: differential.crosswatch.io
  scope: Namespaced
  names: {kind: ReferenceApp, plural: referenceapps}
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec: {type: object, x-kubernetes-preserve-unknown-fields: true}
          status:
            type: object
            properties:
              observed: {type: string}
              phase: {type: string}
              tags: {type: object, additionalProperties: {type: string}}
              atomicList: {type: array, items: {type: string}}
              set: {type: array, items: {type: string}, x-kubernetes-list-type: set}
