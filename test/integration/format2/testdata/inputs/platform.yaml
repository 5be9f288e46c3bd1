apiVersion: v1
kind: Namespace
metadata: {name: team-a}
---
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata: {name: apps.platform.example.org}
spec:
  group: platform.example.org
  names: {kind: App, plural: apps}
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
              omit: {type: array, items: {type: string}}
              resources: {type: object, x-kubernetes-preserve-unknown-fields: true, x-kubernetes-map-type: atomic}
---
apiVersion: apiextensions.crossplane.io/v1
kind: CompositeResourceDefinition
metadata: {name: xteams.platform.example.org}
spec:
  group: platform.example.org
  names: {kind: XTeam, plural: xteams}
  claimNames: {kind: Team, plural: teams}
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
              omit: {type: array, items: {type: string}}
              resources: {type: object, x-kubernetes-preserve-unknown-fields: true, x-kubernetes-map-type: atomic}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: app
  annotations: {crosswatch.io/deletion-grace-period: 1s}
spec:
  compositeTypeRef: {apiVersion: platform.example.org/v1, kind: App}
  pipeline:
  - step: compose
    functionRef: {name: declared}
    input: {apiVersion: declared.example.org/v1, kind: Input}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: team
  annotations: {crosswatch.io/deletion-grace-period: 1s}
spec:
  compositeTypeRef: {apiVersion: platform.example.org/v1, kind: XTeam}
  pipeline:
  - step: compose
    functionRef: {name: declared}
    input: {apiVersion: declared.example.org/v1, kind: Input}
