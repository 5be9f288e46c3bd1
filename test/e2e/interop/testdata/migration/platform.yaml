# A platform with every kind of XR. RUN stands for the ID of the run. Each Composition copies
# spec.round to status.round, which shows that an engine has reconciled the XR.
apiVersion: apiextensions.crossplane.io/v1
kind: CompositeResourceDefinition
metadata:
  name: xdatabases.RUN.example.org
spec:
  group: RUN.example.org
  names: {kind: XDatabase, plural: xdatabases}
  claimNames: {kind: Database, plural: databases}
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
              round: {type: string, default: "0"}
          status:
            type: object
            properties:
              round: {type: string}
---
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: networks.RUN.example.org
spec:
  group: RUN.example.org
  names: {kind: Network, plural: networks}
  scope: Cluster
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
              round: {type: string, default: "0"}
          status:
            type: object
            properties:
              round: {type: string}
---
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: apps.RUN.example.org
spec:
  group: RUN.example.org
  names: {kind: App, plural: apps}
  scope: Namespaced
  defaultCompositionRef: {name: RUN-app}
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
              round: {type: string, default: "0"}
              settings: {type: object, additionalProperties: {type: string}}
          status:
            type: object
            properties:
              shown: {type: object, additionalProperties: {type: string}}
              round: {type: string}
---
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: caches.RUN.example.org
spec:
  group: RUN.example.org
  names: {kind: Cache, plural: caches}
  scope: Namespaced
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
              round: {type: string, default: "0"}
          status:
            type: object
            properties:
              round: {type: string}
---
apiVersion: apiextensions.crossplane.io/v1beta1
kind: EnvironmentConfig
metadata:
  name: RUN
data:
  region: west
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: RUN-database
spec:
  compositeTypeRef: {apiVersion: RUN.example.org/v1, kind: XDatabase}
  writeConnectionSecretsToNamespace: crossplane-system
  mode: Pipeline
  pipeline:
  - step: environment
    functionRef: {name: function-environment-configs}
    input:
      apiVersion: environmentconfigs.fn.crossplane.io/v1beta1
      kind: Input
      spec:
        environmentConfigs:
        - {type: Reference, ref: {name: RUN}}
  - step: compose
    functionRef: {name: function-patch-and-transform}
    input:
      apiVersion: pt.fn.crossplane.io/v1beta1
      kind: Resources
      resources:
      - name: instance
        base:
          apiVersion: nop.crossplane.io/v1alpha1
          kind: NopResource
          spec:
            forProvider:
              conditionAfter: [{conditionType: Ready, conditionStatus: "True", time: 0s}]
              connectionDetails: [{name: password, value: example}]
            writeConnectionSecretToRef: {namespace: crossplane-system}
        patches:
        - {type: FromEnvironmentFieldPath, fromFieldPath: region, toFieldPath: spec.forProvider.fields.region}
        - {type: FromCompositeFieldPath, fromFieldPath: metadata.name, toFieldPath: spec.writeConnectionSecretToRef.name}
        - {type: FromCompositeFieldPath, fromFieldPath: spec.round, toFieldPath: spec.forProvider.fields.round}
        - {type: ToCompositeFieldPath, fromFieldPath: spec.forProvider.fields.round, toFieldPath: status.round}
        connectionDetails:
        - {name: password, type: FromConnectionSecretKey, fromConnectionSecretKey: password}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: RUN-network
spec:
  compositeTypeRef: {apiVersion: RUN.example.org/v1, kind: Network}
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
          {{ $xr := .observed.composite.resource }}
          apiVersion: nop.crossplane.io/v1alpha1
          kind: NopResource
          metadata:
            annotations: {gotemplating.fn.crossplane.io/composition-resource-name: network}
          spec:
            forProvider:
              conditionAfter: [{conditionType: Ready, conditionStatus: "True", time: 0s}]
          ---
          apiVersion: v1
          kind: Secret
          metadata:
            namespace: crossplane-system
            name: {{ $xr.metadata.name }}
            annotations: {gotemplating.fn.crossplane.io/composition-resource-name: credentials, gotemplating.fn.crossplane.io/ready: "True"}
          data: {token: {{ b64enc "example" }}}
          ---
          # One kind is a prefix of the other, which affects the order of resourceRefs.
          apiVersion: v1
          kind: ServiceAccount
          metadata:
            namespace: RUN
            name: {{ $xr.metadata.name }}
            annotations: {gotemplating.fn.crossplane.io/composition-resource-name: account, gotemplating.fn.crossplane.io/ready: "True"}
          ---
          apiVersion: v1
          kind: Service
          metadata:
            namespace: RUN
            name: {{ $xr.metadata.name }}
            annotations: {gotemplating.fn.crossplane.io/composition-resource-name: service, gotemplating.fn.crossplane.io/ready: "True"}
          spec: {clusterIP: None}
          ---
          apiVersion: {{ $xr.apiVersion }}
          kind: Network
          status: {round: {{ quote $xr.spec.round }}}
  - step: ready
    functionRef: {name: function-auto-ready}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: RUN-cache
spec:
  compositeTypeRef: {apiVersion: RUN.example.org/v1, kind: Cache}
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
          {{ $xr := .observed.composite.resource }}
          apiVersion: v1
          kind: ConfigMap
          metadata:
            annotations: {gotemplating.fn.crossplane.io/composition-resource-name: cache, gotemplating.fn.crossplane.io/ready: "True"}
          ---
          apiVersion: {{ $xr.apiVersion }}
          kind: Cache
          status: {round: {{ quote $xr.spec.round }}}
