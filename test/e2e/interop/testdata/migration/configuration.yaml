# The content of a Configuration. Only the first Composition returns the required status field.
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: sites.RUN.example.org
spec:
  group: RUN.example.org
  names: {kind: Site, plural: sites}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec: {type: object}
          status:
            type: object
            required: [url]
            properties:
              url: {type: string}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: RUN-complete
spec:
  compositeTypeRef: {apiVersion: RUN.example.org/v1, kind: Site}
  mode: Pipeline
  pipeline:
  - step: compose
    functionRef: {name: RUN-function}
    input:
      apiVersion: test.crosswatch.io/v1
      kind: Script
      status: {url: example.org}
      desire:
        content:
          object: {apiVersion: v1, kind: ConfigMap, data: {rows: "42"}}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: RUN-incomplete
spec:
  compositeTypeRef: {apiVersion: RUN.example.org/v1, kind: Site}
  mode: Pipeline
  pipeline:
  - step: compose
    functionRef: {name: RUN-function}
    input:
      apiVersion: test.crosswatch.io/v1
      kind: Script
      desire:
        content:
          object: {apiVersion: v1, kind: ConfigMap, data: {rows: "42"}}
