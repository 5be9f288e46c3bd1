apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: widgets.conformance.example.org
spec:
  group: conformance.example.org
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec: {type: object, x-kubernetes-preserve-unknown-fields: true}
          status:
            type: object
            properties:
              note: {type: string}
              other: {type: string}
              shown: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: clusterwidgets.conformance.example.org
spec:
  group: conformance.example.org
  scope: Cluster
  names: {kind: ClusterWidget, plural: clusterwidgets}
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.crossplane.io/v1
kind: CompositeResourceDefinition
metadata:
  name: legacywidgets.conformance.example.org
spec:
  group: conformance.example.org
  names: {kind: LegacyWidget, plural: legacywidgets}
  claimNames: {kind: WidgetClaim, plural: widgetclaims}
  connectionSecretKeys: [user]
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec: {type: object, x-kubernetes-preserve-unknown-fields: true}
          status:
            type: object
            properties:
              shown: {type: object, x-kubernetes-preserve-unknown-fields: true}
