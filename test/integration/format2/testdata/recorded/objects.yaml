# Recorded by TestRecord. Never edit or regenerate this file.
/registry/apiextensions.crossplane.io/compositeresourcedefinitions/apps.platform.example.org:
  apiVersion: apiextensions.crossplane.io/v1
  kind: CompositeResourceDefinition
  metadata:
    creationTimestamp: "2027-01-09T16:38:44Z"
    finalizers:
    - defined.apiextensions.crossplane.io
    generation: 1
    managedFields:
    - apiVersion: apiextensions.crossplane.io/v2
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:group: {}
          f:names:
            f:kind: {}
            f:plural: {}
          f:versions: {}
      manager: kubectl
      operation: Apply
      time: "2027-01-09T16:38:44Z"
    - apiVersion: apiextensions.crossplane.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:finalizers:
            .: {}
            v:"defined.apiextensions.crossplane.io": {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:45Z"
    - apiVersion: apiextensions.crossplane.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:conditions:
            .: {}
            k:{"type":"Established"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
          f:controllers:
            .: {}
            f:compositeResourceType:
              .: {}
              f:apiVersion: {}
              f:kind: {}
          f:observedGeneration: {}
      manager: crosswatch
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:47Z"
    name: apps.platform.example.org
    uid: f8514a8d-b353-41bc-8dea-8e43d7b9b664
  spec:
    defaultCompositeDeletePolicy: Background
    defaultCompositionUpdatePolicy: Automatic
    group: platform.example.org
    names:
      kind: App
      plural: apps
    scope: Namespaced
    versions:
    - name: v1
      referenceable: true
      schema:
        openAPIV3Schema:
          properties:
            spec:
              properties:
                omit:
                  items:
                    type: string
                  type: array
                resources:
                  type: object
                  x-kubernetes-map-type: atomic
                  x-kubernetes-preserve-unknown-fields: true
              type: object
          type: object
      served: true
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:47Z"
      observedGeneration: 1
      reason: WatchingCompositeResource
      status: "True"
      type: Established
    controllers:
      compositeResourceType:
        apiVersion: platform.example.org/v1
        kind: App
    observedGeneration: 1
/registry/apiextensions.crossplane.io/compositeresourcedefinitions/xteams.platform.example.org:
  apiVersion: apiextensions.crossplane.io/v1
  kind: CompositeResourceDefinition
  metadata:
    creationTimestamp: "2027-01-09T16:38:44Z"
    finalizers:
    - defined.apiextensions.crossplane.io
    - offered.apiextensions.crossplane.io
    generation: 1
    managedFields:
    - apiVersion: apiextensions.crossplane.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:claimNames:
            f:kind: {}
            f:plural: {}
          f:group: {}
          f:names:
            f:kind: {}
            f:plural: {}
          f:versions: {}
      manager: kubectl
      operation: Apply
      time: "2027-01-09T16:38:44Z"
    - apiVersion: apiextensions.crossplane.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:finalizers:
            .: {}
            v:"defined.apiextensions.crossplane.io": {}
            v:"offered.apiextensions.crossplane.io": {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:46Z"
    - apiVersion: apiextensions.crossplane.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:conditions:
            .: {}
            k:{"type":"Established"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Offered"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
          f:controllers:
            .: {}
            f:compositeResourceClaimType:
              .: {}
              f:apiVersion: {}
              f:kind: {}
            f:compositeResourceType:
              .: {}
              f:apiVersion: {}
              f:kind: {}
          f:observedGeneration: {}
      manager: crosswatch
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:48Z"
    name: xteams.platform.example.org
    uid: 28e887d5-a46d-44b0-a122-80dc55c60f07
  spec:
    claimNames:
      kind: Team
      plural: teams
    defaultCompositeDeletePolicy: Background
    defaultCompositionUpdatePolicy: Automatic
    group: platform.example.org
    names:
      kind: XTeam
      plural: xteams
    scope: LegacyCluster
    versions:
    - name: v1
      referenceable: true
      schema:
        openAPIV3Schema:
          properties:
            spec:
              properties:
                omit:
                  items:
                    type: string
                  type: array
                resources:
                  type: object
                  x-kubernetes-map-type: atomic
                  x-kubernetes-preserve-unknown-fields: true
              type: object
          type: object
      served: true
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:47Z"
      observedGeneration: 1
      reason: WatchingCompositeResource
      status: "True"
      type: Established
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 1
      reason: WatchingCompositeResourceClaim
      status: "True"
      type: Offered
    controllers:
      compositeResourceClaimType:
        apiVersion: platform.example.org/v1
        kind: Team
      compositeResourceType:
        apiVersion: platform.example.org/v1
        kind: XTeam
    observedGeneration: 1
/registry/apiextensions.crossplane.io/compositionrevisions/app-c3fdd1f:
  apiVersion: apiextensions.crossplane.io/v1
  kind: CompositionRevision
  metadata:
    annotations:
      crosswatch.io/deletion-grace-period: 1s
    creationTimestamp: "2027-01-09T16:38:46Z"
    generation: 1
    labels:
      crossplane.io/composition-hash: c3fdd1fdfce886b7276272712dd7e82f06b6994c9b1cca173478f080e4f6478
      crossplane.io/composition-name: app
    managedFields:
    - apiVersion: apiextensions.crossplane.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:crosswatch.io/deletion-grace-period: {}
          f:labels:
            .: {}
            f:crossplane.io/composition-hash: {}
            f:crossplane.io/composition-name: {}
          f:ownerReferences:
            .: {}
            k:{"uid":"8b1474e7-8493-4b8e-90b5-a353666e6603"}: {}
        f:spec:
          .: {}
          f:compositeTypeRef:
            .: {}
            f:apiVersion: {}
            f:kind: {}
          f:mode: {}
          f:pipeline:
            .: {}
            k:{"step":"compose"}:
              .: {}
              f:functionRef:
                .: {}
                f:name: {}
              f:input:
                .: {}
                f:apiVersion: {}
                f:kind: {}
              f:step: {}
          f:revision: {}
      manager: crossplane
      operation: Update
      time: "2027-01-09T16:38:46Z"
    - apiVersion: apiextensions.crossplane.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          .: {}
          f:conditions:
            .: {}
            k:{"type":"Synced"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"ValidPipeline"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
      manager: crossplane
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:46Z"
    name: app-c3fdd1f
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: Composition
      name: app
      uid: 8b1474e7-8493-4b8e-90b5-a353666e6603
    uid: 55115235-6f6c-4889-90b9-4f2d08e4b521
  spec:
    compositeTypeRef:
      apiVersion: platform.example.org/v1
      kind: App
    mode: Pipeline
    pipeline:
    - functionRef:
        name: declared
      input:
        apiVersion: declared.example.org/v1
        kind: Input
      step: compose
    revision: 1
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:46Z"
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    - lastTransitionTime: "2027-01-09T16:38:46Z"
      observedGeneration: 1
      reason: ValidPipeline
      status: "True"
      type: ValidPipeline
/registry/apiextensions.crossplane.io/compositionrevisions/team-63bdaf3:
  apiVersion: apiextensions.crossplane.io/v1
  kind: CompositionRevision
  metadata:
    annotations:
      crosswatch.io/deletion-grace-period: 1s
    creationTimestamp: "2027-01-09T16:38:46Z"
    generation: 1
    labels:
      crossplane.io/composition-hash: 63bdaf3b8d840b37592da9df940ca88b4d6d2327cfd396fc9b1353e8439d025
      crossplane.io/composition-name: team
    managedFields:
    - apiVersion: apiextensions.crossplane.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:crosswatch.io/deletion-grace-period: {}
          f:labels:
            .: {}
            f:crossplane.io/composition-hash: {}
            f:crossplane.io/composition-name: {}
          f:ownerReferences:
            .: {}
            k:{"uid":"aea63094-df35-47ac-b474-9fd9ba3da643"}: {}
        f:spec:
          .: {}
          f:compositeTypeRef:
            .: {}
            f:apiVersion: {}
            f:kind: {}
          f:mode: {}
          f:pipeline:
            .: {}
            k:{"step":"compose"}:
              .: {}
              f:functionRef:
                .: {}
                f:name: {}
              f:input:
                .: {}
                f:apiVersion: {}
                f:kind: {}
              f:step: {}
          f:revision: {}
      manager: crossplane
      operation: Update
      time: "2027-01-09T16:38:46Z"
    - apiVersion: apiextensions.crossplane.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          .: {}
          f:conditions:
            .: {}
            k:{"type":"Synced"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"ValidPipeline"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
      manager: crossplane
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:46Z"
    name: team-63bdaf3
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: Composition
      name: team
      uid: aea63094-df35-47ac-b474-9fd9ba3da643
    uid: 7de6bac8-00dc-4b81-be6e-ec9129a002ae
  spec:
    compositeTypeRef:
      apiVersion: platform.example.org/v1
      kind: XTeam
    mode: Pipeline
    pipeline:
    - functionRef:
        name: declared
      input:
        apiVersion: declared.example.org/v1
        kind: Input
      step: compose
    revision: 1
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:46Z"
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    - lastTransitionTime: "2027-01-09T16:38:46Z"
      observedGeneration: 1
      reason: ValidPipeline
      status: "True"
      type: ValidPipeline
/registry/apiextensions.crossplane.io/compositions/app:
  apiVersion: apiextensions.crossplane.io/v1
  kind: Composition
  metadata:
    annotations:
      crosswatch.io/deletion-grace-period: 1s
    creationTimestamp: "2027-01-09T16:38:44Z"
    generation: 1
    managedFields:
    - apiVersion: apiextensions.crossplane.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crosswatch.io/deletion-grace-period: {}
        f:spec:
          f:compositeTypeRef:
            f:apiVersion: {}
            f:kind: {}
          f:pipeline:
            k:{"step":"compose"}:
              .: {}
              f:functionRef:
                f:name: {}
              f:input:
                f:apiVersion: {}
                f:kind: {}
              f:step: {}
      manager: kubectl
      operation: Apply
      time: "2027-01-09T16:38:44Z"
    name: app
    uid: 8b1474e7-8493-4b8e-90b5-a353666e6603
  spec:
    compositeTypeRef:
      apiVersion: platform.example.org/v1
      kind: App
    mode: Pipeline
    pipeline:
    - functionRef:
        name: declared
      input:
        apiVersion: declared.example.org/v1
        kind: Input
      step: compose
/registry/apiextensions.crossplane.io/compositions/team:
  apiVersion: apiextensions.crossplane.io/v1
  kind: Composition
  metadata:
    annotations:
      crosswatch.io/deletion-grace-period: 1s
    creationTimestamp: "2027-01-09T16:38:44Z"
    generation: 1
    managedFields:
    - apiVersion: apiextensions.crossplane.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crosswatch.io/deletion-grace-period: {}
        f:spec:
          f:compositeTypeRef:
            f:apiVersion: {}
            f:kind: {}
          f:pipeline:
            k:{"step":"compose"}:
              .: {}
              f:functionRef:
                f:name: {}
              f:input:
                f:apiVersion: {}
                f:kind: {}
              f:step: {}
      manager: kubectl
      operation: Apply
      time: "2027-01-09T16:38:44Z"
    name: team
    uid: aea63094-df35-47ac-b474-9fd9ba3da643
  spec:
    compositeTypeRef:
      apiVersion: platform.example.org/v1
      kind: XTeam
    mode: Pipeline
    pipeline:
    - functionRef:
        name: declared
      input:
        apiVersion: declared.example.org/v1
        kind: Input
      step: compose
/registry/apiextensions.crossplane.io/managedresourceactivationpolicies/default:
  apiVersion: apiextensions.crossplane.io/v1alpha1
  kind: ManagedResourceActivationPolicy
  metadata:
    creationTimestamp: "2027-01-09T16:38:45Z"
    generation: 1
    managedFields:
    - apiVersion: apiextensions.crossplane.io/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          .: {}
          f:activate: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:45Z"
    - apiVersion: apiextensions.crossplane.io/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          .: {}
          f:conditions:
            .: {}
            k:{"type":"Healthy"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
      manager: crosswatch
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:45Z"
    name: default
    uid: 4dcd9421-2d9f-4041-afd0-155cec2f2b33
  spec:
    activate:
    - '*'
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:45Z"
      observedGeneration: 1
      reason: Running
      status: "True"
      type: Healthy
/registry/apiextensions.k8s.io/customresourcedefinitions/apps.platform.example.org:
  apiVersion: apiextensions.k8s.io/v1beta1
  kind: CustomResourceDefinition
  metadata:
    annotations:
      crosswatch.io/definition-hash: 2301602ebb6ac735
    creationTimestamp: "2027-01-09T16:38:46Z"
    generation: 1
    managedFields:
    - apiVersion: apiextensions.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crosswatch.io/definition-hash: {}
          f:ownerReferences:
            k:{"uid":"f8514a8d-b353-41bc-8dea-8e43d7b9b664"}: {}
        f:spec:
          f:group: {}
          f:names:
            f:categories: {}
            f:kind: {}
            f:plural: {}
          f:scope: {}
          f:versions: {}
      manager: apiextensions.crossplane.io/definition
      operation: Apply
      time: "2027-01-09T16:38:46Z"
    - apiVersion: apiextensions.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:acceptedNames:
            f:categories: {}
            f:kind: {}
            f:listKind: {}
            f:plural: {}
            f:singular: {}
          f:conditions:
            k:{"type":"Established"}:
              .: {}
              f:lastTransitionTime: {}
              f:message: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"NamesAccepted"}:
              .: {}
              f:lastTransitionTime: {}
              f:message: {}
              f:reason: {}
              f:status: {}
              f:type: {}
      manager: kube-apiserver
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:46Z"
    name: apps.platform.example.org
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: CompositeResourceDefinition
      name: apps.platform.example.org
      uid: f8514a8d-b353-41bc-8dea-8e43d7b9b664
    uid: 40988c13-17ad-429b-aeae-3972f3c65a68
  spec:
    additionalPrinterColumns:
    - JSONPath: .status.conditions[?(@.type=='Synced')].status
      name: SYNCED
      type: string
    - JSONPath: .status.conditions[?(@.type=='Ready')].status
      name: READY
      type: string
    - JSONPath: .status.conditions[?(@.type=='Healthy')].status
      name: HEALTHY
      type: string
    - JSONPath: .status.conditions[?(@.type=='DeletionsHeld')].status
      name: DELETIONS-HELD
      type: string
    - JSONPath: .spec.crossplane.compositionRef.name
      name: COMPOSITION
      type: string
    - JSONPath: .spec.crossplane.compositionRevisionRef.name
      name: COMPOSITIONREVISION
      priority: 1
      type: string
    - JSONPath: .metadata.creationTimestamp
      name: AGE
      type: date
    conversion:
      strategy: None
    group: platform.example.org
    names:
      categories:
      - composite
      kind: App
      listKind: AppList
      plural: apps
      singular: app
    preserveUnknownFields: false
    scope: Namespaced
    subresources:
      status: {}
    validation:
      openAPIV3Schema:
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            properties:
              name:
                maxLength: 63
                type: string
            type: object
          spec:
            properties:
              crossplane:
                description: Configures how the XR is composed.
                properties:
                  compositionRef:
                    description: The Composition in use.
                    properties:
                      name:
                        type: string
                    required:
                    - name
                    type: object
                  compositionRevisionRef:
                    description: The CompositionRevision in use.
                    properties:
                      name:
                        type: string
                    required:
                    - name
                    type: object
                  compositionRevisionSelector:
                    description: Selects the CompositionRevision by label.
                    properties:
                      matchLabels:
                        additionalProperties:
                          type: string
                        type: object
                    required:
                    - matchLabels
                    type: object
                  compositionSelector:
                    description: Selects the Composition by label if compositionRef
                      is not set.
                    properties:
                      matchLabels:
                        additionalProperties:
                          type: string
                        type: object
                    required:
                    - matchLabels
                    type: object
                  compositionUpdatePolicy:
                    default: Automatic
                    description: Whether the XR follows the newest revision of its
                      Composition.
                    enum:
                    - Automatic
                    - Manual
                    type: string
                  resourceRefs:
                    description: References to the XR's composed resources.
                    items:
                      properties:
                        apiVersion:
                          type: string
                        kind:
                          type: string
                        name:
                          type: string
                      required:
                      - apiVersion
                      - kind
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              omit:
                items:
                  type: string
                type: array
              resources:
                type: object
                x-kubernetes-map-type: atomic
                x-kubernetes-preserve-unknown-fields: true
            type: object
          status:
            default:
              observedGeneration: -1
            properties:
              conditions:
                description: The latest observations of the XR's state.
                items:
                  properties:
                    lastTransitionTime:
                      format: date-time
                      type: string
                    message:
                      type: string
                    observedGeneration:
                      format: int64
                      type: integer
                    reason:
                      type: string
                    status:
                      type: string
                    type:
                      type: string
                  required:
                  - lastTransitionTime
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              crossplane:
                description: Records how the XR is composed.
                properties:
                  deletionPolicy:
                    description: The policy that the XR's deletion follows. Unset
                      means Background.
                    enum:
                    - Background
                    - Foreground
                    - Pipeline
                    type: string
                type: object
              crosswatch:
                description: The facts that admission, rollouts and the kubectl plugin
                  read. The XR's pipeline does not receive them.
                properties:
                  deletions:
                    description: The pending, held and latest completed deletions
                      of this XR and its nested XRs.
                    items:
                      properties:
                        apiVersion:
                          type: string
                        dueAt:
                          type: string
                        effect:
                          type: string
                        kind:
                          type: string
                        name:
                          type: string
                        namespace:
                          type: string
                        of:
                          type: string
                        protected:
                          type: boolean
                        recreated:
                          type: boolean
                        resourceName:
                          type: string
                        startedAt:
                          type: string
                        state:
                          type: string
                        uid:
                          type: string
                      type: object
                    type: array
                  healthLostAt:
                    description: When the Healthy condition last stopped being True.
                    type: string
                  namespaces:
                    description: Hashes that tie the XR's namespaced resources to
                      their namespaces and kinds.
                    items:
                      type: string
                    type: array
                  passedOn:
                    description: The generation that has reached the nested XRs, although
                      another resource has failed.
                    type: integer
                  protectedData:
                    description: The protected resources that deleting the XR would
                      destroy. If there are any, its deletion needs a confirmation.
                    properties:
                      count:
                        type: integer
                      resources:
                        items:
                          type: string
                        type: array
                    type: object
                  revision:
                    description: The revision that the XR uses under a RolloutPolicy,
                      and how the XR got it.
                    properties:
                      checksum:
                        type: string
                      content:
                        type: string
                      from:
                        type: string
                      leftAt:
                        type: string
                      name:
                        type: string
                      reason:
                        type: string
                      startedAt:
                        type: string
                    type: object
                type: object
              deletionHolds:
                description: The undesired resources that this XR and its nested XRs
                  keep until their deletion is confirmed.
                items:
                  properties:
                    composition:
                      type: string
                    id:
                      type: string
                    resources:
                      items:
                        properties:
                          apiVersion:
                            type: string
                          below:
                            type: string
                          effect:
                            type: string
                          externalName:
                            type: string
                          kind:
                            type: string
                          name:
                            type: string
                          namespace:
                            type: string
                          reason:
                            type: string
                          replaced:
                            type: boolean
                          resourceName:
                            type: string
                          sharedWith:
                            type: string
                          uid:
                            type: string
                        type: object
                      type: array
                    xr:
                      properties:
                        apiVersion:
                          type: string
                        kind:
                          type: string
                        name:
                          type: string
                        namespace:
                          type: string
                        uid:
                          type: string
                      type: object
                  type: object
                type: array
              lastHandledReconcileAt:
                description: The token of the most recently handled reconcile request.
                type: string
              observedGeneration:
                default: -1
                description: The generation that the conditions describe, or -1 before
                  the first reconcile.
                format: int64
                type: integer
            type: object
        required:
        - spec
        type: object
    version: v1
    versions:
    - name: v1
      served: true
      storage: true
  status:
    acceptedNames:
      categories:
      - composite
      kind: App
      listKind: AppList
      plural: apps
      singular: app
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:46Z"
      message: no conflicts found
      reason: NoConflicts
      status: "True"
      type: NamesAccepted
    - lastTransitionTime: "2027-01-09T16:38:46Z"
      message: the initial names have been accepted
      reason: InitialNamesAccepted
      status: "True"
      type: Established
    storedVersions:
    - v1
/registry/apiextensions.k8s.io/customresourcedefinitions/teams.platform.example.org:
  apiVersion: apiextensions.k8s.io/v1beta1
  kind: CustomResourceDefinition
  metadata:
    annotations:
      crosswatch.io/definition-hash: 00b81a8218cdf2c6
    creationTimestamp: "2027-01-09T16:38:46Z"
    generation: 1
    managedFields:
    - apiVersion: apiextensions.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crosswatch.io/definition-hash: {}
          f:ownerReferences:
            k:{"uid":"28e887d5-a46d-44b0-a122-80dc55c60f07"}: {}
        f:spec:
          f:group: {}
          f:names:
            f:categories: {}
            f:kind: {}
            f:plural: {}
          f:scope: {}
          f:versions: {}
      manager: apiextensions.crossplane.io/definition
      operation: Apply
      time: "2027-01-09T16:38:46Z"
    - apiVersion: apiextensions.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:acceptedNames:
            f:categories: {}
            f:kind: {}
            f:listKind: {}
            f:plural: {}
            f:singular: {}
          f:conditions:
            k:{"type":"Established"}:
              .: {}
              f:lastTransitionTime: {}
              f:message: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"NamesAccepted"}:
              .: {}
              f:lastTransitionTime: {}
              f:message: {}
              f:reason: {}
              f:status: {}
              f:type: {}
      manager: kube-apiserver
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:46Z"
    name: teams.platform.example.org
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: CompositeResourceDefinition
      name: xteams.platform.example.org
      uid: 28e887d5-a46d-44b0-a122-80dc55c60f07
    uid: f8467f7a-056c-40c1-b47b-1f4c08fa7b26
  spec:
    additionalPrinterColumns:
    - JSONPath: .status.conditions[?(@.type=='Synced')].status
      name: SYNCED
      type: string
    - JSONPath: .status.conditions[?(@.type=='Ready')].status
      name: READY
      type: string
    - JSONPath: .status.conditions[?(@.type=='Healthy')].status
      name: HEALTHY
      type: string
    - JSONPath: .status.conditions[?(@.type=='DeletionsHeld')].status
      name: DELETIONS-HELD
      type: string
    - JSONPath: .spec.writeConnectionSecretToRef.name
      name: CONNECTION-SECRET
      type: string
    - JSONPath: .metadata.creationTimestamp
      name: AGE
      type: date
    conversion:
      strategy: None
    group: platform.example.org
    names:
      categories:
      - claim
      kind: Team
      listKind: TeamList
      plural: teams
      singular: team
    preserveUnknownFields: false
    scope: Namespaced
    subresources:
      status: {}
    validation:
      openAPIV3Schema:
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            properties:
              name:
                maxLength: 63
                type: string
            type: object
          spec:
            properties:
              compositeDeletePolicy:
                default: Background
                description: The propagation policy with which the XR is deleted when
                  the claim is deleted.
                enum:
                - Background
                - Foreground
                type: string
              compositionRef:
                description: The Composition in use.
                properties:
                  name:
                    type: string
                required:
                - name
                type: object
              compositionRevisionRef:
                description: The CompositionRevision in use.
                properties:
                  name:
                    type: string
                required:
                - name
                type: object
              compositionRevisionSelector:
                description: Selects the CompositionRevision by label.
                properties:
                  matchLabels:
                    additionalProperties:
                      type: string
                    type: object
                required:
                - matchLabels
                type: object
              compositionSelector:
                description: Selects the Composition by label if compositionRef is
                  not set.
                properties:
                  matchLabels:
                    additionalProperties:
                      type: string
                    type: object
                required:
                - matchLabels
                type: object
              compositionUpdatePolicy:
                description: Whether the XR follows the newest revision of its Composition.
                enum:
                - Automatic
                - Manual
                type: string
              omit:
                items:
                  type: string
                type: array
              resourceRef:
                description: The XR bound to this claim.
                properties:
                  apiVersion:
                    type: string
                  kind:
                    type: string
                  name:
                    type: string
                required:
                - apiVersion
                - kind
                - name
                type: object
              resources:
                type: object
                x-kubernetes-map-type: atomic
                x-kubernetes-preserve-unknown-fields: true
              writeConnectionSecretToRef:
                description: The Secret in the claim's namespace that connection details
                  are copied to.
                properties:
                  name:
                    type: string
                required:
                - name
                type: object
            type: object
          status:
            default:
              observedGeneration: -1
            properties:
              claimConditionTypes:
                items:
                  type: string
                type: array
                x-kubernetes-list-type: set
              conditions:
                description: The latest observations of the XR's state.
                items:
                  properties:
                    lastTransitionTime:
                      format: date-time
                      type: string
                    message:
                      type: string
                    observedGeneration:
                      format: int64
                      type: integer
                    reason:
                      type: string
                    status:
                      type: string
                    type:
                      type: string
                  required:
                  - lastTransitionTime
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              connectionDetails:
                description: The publication status of the XR's connection details.
                properties:
                  lastPublishedTime:
                    format: date-time
                    type: string
                type: object
              crosswatch:
                description: The facts that admission, rollouts and the kubectl plugin
                  read. The XR's pipeline does not receive them.
                properties:
                  deletions:
                    description: The pending, held and latest completed deletions
                      of this XR and its nested XRs.
                    items:
                      properties:
                        apiVersion:
                          type: string
                        dueAt:
                          type: string
                        effect:
                          type: string
                        kind:
                          type: string
                        name:
                          type: string
                        namespace:
                          type: string
                        of:
                          type: string
                        protected:
                          type: boolean
                        recreated:
                          type: boolean
                        resourceName:
                          type: string
                        startedAt:
                          type: string
                        state:
                          type: string
                        uid:
                          type: string
                      type: object
                    type: array
                  healthLostAt:
                    description: When the Healthy condition last stopped being True.
                    type: string
                  namespaces:
                    description: Hashes that tie the XR's namespaced resources to
                      their namespaces and kinds.
                    items:
                      type: string
                    type: array
                  passedOn:
                    description: The generation that has reached the nested XRs, although
                      another resource has failed.
                    type: integer
                  protectedData:
                    description: The protected resources that deleting the XR would
                      destroy. If there are any, its deletion needs a confirmation.
                    properties:
                      count:
                        type: integer
                      resources:
                        items:
                          type: string
                        type: array
                    type: object
                  revision:
                    description: The revision that the XR uses under a RolloutPolicy,
                      and how the XR got it.
                    properties:
                      checksum:
                        type: string
                      content:
                        type: string
                      from:
                        type: string
                      leftAt:
                        type: string
                      name:
                        type: string
                      reason:
                        type: string
                      startedAt:
                        type: string
                    type: object
                type: object
              deletionHolds:
                description: The undesired resources that this XR and its nested XRs
                  keep until their deletion is confirmed.
                items:
                  properties:
                    composition:
                      type: string
                    id:
                      type: string
                    resources:
                      items:
                        properties:
                          apiVersion:
                            type: string
                          below:
                            type: string
                          effect:
                            type: string
                          externalName:
                            type: string
                          kind:
                            type: string
                          name:
                            type: string
                          namespace:
                            type: string
                          reason:
                            type: string
                          replaced:
                            type: boolean
                          resourceName:
                            type: string
                          sharedWith:
                            type: string
                          uid:
                            type: string
                        type: object
                      type: array
                    xr:
                      properties:
                        apiVersion:
                          type: string
                        kind:
                          type: string
                        name:
                          type: string
                        namespace:
                          type: string
                        uid:
                          type: string
                      type: object
                  type: object
                type: array
              lastHandledReconcileAt:
                description: The token of the most recently handled reconcile request.
                type: string
              observedGeneration:
                default: -1
                description: The generation that the conditions describe, or -1 before
                  the first reconcile.
                format: int64
                type: integer
            type: object
        required:
        - spec
        type: object
    version: v1
    versions:
    - name: v1
      served: true
      storage: true
  status:
    acceptedNames:
      categories:
      - claim
      kind: Team
      listKind: TeamList
      plural: teams
      singular: team
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:46Z"
      message: no conflicts found
      reason: NoConflicts
      status: "True"
      type: NamesAccepted
    - lastTransitionTime: "2027-01-09T16:38:46Z"
      message: the initial names have been accepted
      reason: InitialNamesAccepted
      status: "True"
      type: Established
    storedVersions:
    - v1
/registry/apiextensions.k8s.io/customresourcedefinitions/xteams.platform.example.org:
  apiVersion: apiextensions.k8s.io/v1beta1
  kind: CustomResourceDefinition
  metadata:
    annotations:
      crosswatch.io/definition-hash: a9b54d06f5f46f8f
    creationTimestamp: "2027-01-09T16:38:46Z"
    generation: 1
    managedFields:
    - apiVersion: apiextensions.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crosswatch.io/definition-hash: {}
          f:ownerReferences:
            k:{"uid":"28e887d5-a46d-44b0-a122-80dc55c60f07"}: {}
        f:spec:
          f:group: {}
          f:names:
            f:categories: {}
            f:kind: {}
            f:plural: {}
          f:scope: {}
          f:versions: {}
      manager: apiextensions.crossplane.io/definition
      operation: Apply
      time: "2027-01-09T16:38:46Z"
    - apiVersion: apiextensions.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:acceptedNames:
            f:categories: {}
            f:kind: {}
            f:listKind: {}
            f:plural: {}
            f:singular: {}
          f:conditions:
            k:{"type":"Established"}:
              .: {}
              f:lastTransitionTime: {}
              f:message: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"NamesAccepted"}:
              .: {}
              f:lastTransitionTime: {}
              f:message: {}
              f:reason: {}
              f:status: {}
              f:type: {}
      manager: kube-apiserver
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:46Z"
    name: xteams.platform.example.org
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: CompositeResourceDefinition
      name: xteams.platform.example.org
      uid: 28e887d5-a46d-44b0-a122-80dc55c60f07
    uid: 6e653d34-5142-4dc3-9e33-d91f655b7938
  spec:
    additionalPrinterColumns:
    - JSONPath: .status.conditions[?(@.type=='Synced')].status
      name: SYNCED
      type: string
    - JSONPath: .status.conditions[?(@.type=='Ready')].status
      name: READY
      type: string
    - JSONPath: .status.conditions[?(@.type=='Healthy')].status
      name: HEALTHY
      type: string
    - JSONPath: .status.conditions[?(@.type=='DeletionsHeld')].status
      name: DELETIONS-HELD
      type: string
    - JSONPath: .spec.compositionRef.name
      name: COMPOSITION
      type: string
    - JSONPath: .spec.compositionRevisionRef.name
      name: COMPOSITIONREVISION
      priority: 1
      type: string
    - JSONPath: .metadata.creationTimestamp
      name: AGE
      type: date
    conversion:
      strategy: None
    group: platform.example.org
    names:
      categories:
      - composite
      kind: XTeam
      listKind: XTeamList
      plural: xteams
      singular: xteam
    preserveUnknownFields: false
    scope: Cluster
    subresources:
      status: {}
    validation:
      openAPIV3Schema:
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            properties:
              name:
                maxLength: 63
                type: string
            type: object
          spec:
            properties:
              claimRef:
                description: The claim bound to this XR.
                properties:
                  apiVersion:
                    type: string
                  kind:
                    type: string
                  name:
                    type: string
                  namespace:
                    type: string
                required:
                - apiVersion
                - kind
                - namespace
                - name
                type: object
              compositionRef:
                description: The Composition in use.
                properties:
                  name:
                    type: string
                required:
                - name
                type: object
              compositionRevisionRef:
                description: The CompositionRevision in use.
                properties:
                  name:
                    type: string
                required:
                - name
                type: object
              compositionRevisionSelector:
                description: Selects the CompositionRevision by label.
                properties:
                  matchLabels:
                    additionalProperties:
                      type: string
                    type: object
                required:
                - matchLabels
                type: object
              compositionSelector:
                description: Selects the Composition by label if compositionRef is
                  not set.
                properties:
                  matchLabels:
                    additionalProperties:
                      type: string
                    type: object
                required:
                - matchLabels
                type: object
              compositionUpdatePolicy:
                default: Automatic
                description: Whether the XR follows the newest revision of its Composition.
                enum:
                - Automatic
                - Manual
                type: string
              omit:
                items:
                  type: string
                type: array
              resourceRefs:
                description: References to the XR's composed resources.
                items:
                  properties:
                    apiVersion:
                      type: string
                    kind:
                      type: string
                    name:
                      type: string
                    namespace:
                      type: string
                  required:
                  - apiVersion
                  - kind
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              resources:
                type: object
                x-kubernetes-map-type: atomic
                x-kubernetes-preserve-unknown-fields: true
              writeConnectionSecretToRef:
                description: The Secret that connection details are written to.
                properties:
                  name:
                    type: string
                  namespace:
                    type: string
                required:
                - name
                - namespace
                type: object
            type: object
          status:
            default:
              observedGeneration: -1
            properties:
              claimConditionTypes:
                items:
                  type: string
                type: array
                x-kubernetes-list-type: set
              conditions:
                description: The latest observations of the XR's state.
                items:
                  properties:
                    lastTransitionTime:
                      format: date-time
                      type: string
                    message:
                      type: string
                    observedGeneration:
                      format: int64
                      type: integer
                    reason:
                      type: string
                    status:
                      type: string
                    type:
                      type: string
                  required:
                  - lastTransitionTime
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              connectionDetails:
                description: The publication status of the XR's connection details.
                properties:
                  lastPublishedTime:
                    format: date-time
                    type: string
                type: object
              crosswatch:
                description: The facts that admission, rollouts and the kubectl plugin
                  read. The XR's pipeline does not receive them.
                properties:
                  deletions:
                    description: The pending, held and latest completed deletions
                      of this XR and its nested XRs.
                    items:
                      properties:
                        apiVersion:
                          type: string
                        dueAt:
                          type: string
                        effect:
                          type: string
                        kind:
                          type: string
                        name:
                          type: string
                        namespace:
                          type: string
                        of:
                          type: string
                        protected:
                          type: boolean
                        recreated:
                          type: boolean
                        resourceName:
                          type: string
                        startedAt:
                          type: string
                        state:
                          type: string
                        uid:
                          type: string
                      type: object
                    type: array
                  healthLostAt:
                    description: When the Healthy condition last stopped being True.
                    type: string
                  namespaces:
                    description: Hashes that tie the XR's namespaced resources to
                      their namespaces and kinds.
                    items:
                      type: string
                    type: array
                  passedOn:
                    description: The generation that has reached the nested XRs, although
                      another resource has failed.
                    type: integer
                  protectedData:
                    description: The protected resources that deleting the XR would
                      destroy. If there are any, its deletion needs a confirmation.
                    properties:
                      count:
                        type: integer
                      resources:
                        items:
                          type: string
                        type: array
                    type: object
                  revision:
                    description: The revision that the XR uses under a RolloutPolicy,
                      and how the XR got it.
                    properties:
                      checksum:
                        type: string
                      content:
                        type: string
                      from:
                        type: string
                      leftAt:
                        type: string
                      name:
                        type: string
                      reason:
                        type: string
                      startedAt:
                        type: string
                    type: object
                type: object
              deletionHolds:
                description: The undesired resources that this XR and its nested XRs
                  keep until their deletion is confirmed.
                items:
                  properties:
                    composition:
                      type: string
                    id:
                      type: string
                    resources:
                      items:
                        properties:
                          apiVersion:
                            type: string
                          below:
                            type: string
                          effect:
                            type: string
                          externalName:
                            type: string
                          kind:
                            type: string
                          name:
                            type: string
                          namespace:
                            type: string
                          reason:
                            type: string
                          replaced:
                            type: boolean
                          resourceName:
                            type: string
                          sharedWith:
                            type: string
                          uid:
                            type: string
                        type: object
                      type: array
                    xr:
                      properties:
                        apiVersion:
                          type: string
                        kind:
                          type: string
                        name:
                          type: string
                        namespace:
                          type: string
                        uid:
                          type: string
                      type: object
                  type: object
                type: array
              lastHandledReconcileAt:
                description: The token of the most recently handled reconcile request.
                type: string
              observedGeneration:
                default: -1
                description: The generation that the conditions describe, or -1 before
                  the first reconcile.
                format: int64
                type: integer
            type: object
        required:
        - spec
        type: object
    version: v1
    versions:
    - name: v1
      served: true
      storage: true
  status:
    acceptedNames:
      categories:
      - composite
      kind: XTeam
      listKind: XTeamList
      plural: xteams
      singular: xteam
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:46Z"
      message: no conflicts found
      reason: NoConflicts
      status: "True"
      type: NamesAccepted
    - lastTransitionTime: "2027-01-09T16:38:46Z"
      message: the initial names have been accepted
      reason: InitialNamesAccepted
      status: "True"
      type: Established
    storedVersions:
    - v1
/registry/clusterroles/crossplane:composite:apps.platform.example.org:aggregate-to-browse:
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata:
    creationTimestamp: "2027-01-09T16:38:46Z"
    labels:
      app.kubernetes.io/managed-by: crosswatch-rbac-manager
      rbac.crossplane.io/aggregate-to-browse: "true"
    managedFields:
    - apiVersion: rbac.authorization.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            .: {}
            f:app.kubernetes.io/managed-by: {}
            f:rbac.crossplane.io/aggregate-to-browse: {}
          f:ownerReferences:
            .: {}
            k:{"uid":"f8514a8d-b353-41bc-8dea-8e43d7b9b664"}: {}
        f:rules: {}
      manager: crosswatch-rbac-manager
      operation: Update
      time: "2027-01-09T16:38:46Z"
    name: crossplane:composite:apps.platform.example.org:aggregate-to-browse
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: CompositeResourceDefinition
      name: apps.platform.example.org
      uid: f8514a8d-b353-41bc-8dea-8e43d7b9b664
    uid: 78462fa2-2a91-4968-9db6-4863f4326c69
  rules:
  - apiGroups:
    - platform.example.org
    resources:
    - apps
    - apps/status
    verbs:
    - get
    - list
    - watch
/registry/clusterroles/crossplane:composite:apps.platform.example.org:aggregate-to-crossplane:
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata:
    creationTimestamp: "2027-01-09T16:38:44Z"
    labels:
      app.kubernetes.io/managed-by: crosswatch-rbac-manager
      rbac.crossplane.io/aggregate-to-crossplane: "true"
    managedFields:
    - apiVersion: rbac.authorization.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            .: {}
            f:app.kubernetes.io/managed-by: {}
            f:rbac.crossplane.io/aggregate-to-crossplane: {}
          f:ownerReferences:
            .: {}
            k:{"uid":"f8514a8d-b353-41bc-8dea-8e43d7b9b664"}: {}
        f:rules: {}
      manager: crosswatch-rbac-manager
      operation: Update
      time: "2027-01-09T16:38:44Z"
    name: crossplane:composite:apps.platform.example.org:aggregate-to-crossplane
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: CompositeResourceDefinition
      name: apps.platform.example.org
      uid: f8514a8d-b353-41bc-8dea-8e43d7b9b664
    uid: 48ed6966-5d08-4416-a58f-277e3be53600
  rules:
  - apiGroups:
    - platform.example.org
    resources:
    - apps
    - apps/status
    verbs:
    - '*'
  - apiGroups:
    - platform.example.org
    resources:
    - apps/finalizers
    verbs:
    - update
/registry/clusterroles/crossplane:composite:apps.platform.example.org:aggregate-to-edit:
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata:
    creationTimestamp: "2027-01-09T16:38:46Z"
    labels:
      app.kubernetes.io/managed-by: crosswatch-rbac-manager
      rbac.crossplane.io/aggregate-to-admin: "true"
      rbac.crossplane.io/aggregate-to-edit: "true"
      rbac.crossplane.io/aggregate-to-ns-admin: "true"
      rbac.crossplane.io/aggregate-to-ns-edit: "true"
    managedFields:
    - apiVersion: rbac.authorization.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            .: {}
            f:app.kubernetes.io/managed-by: {}
            f:rbac.crossplane.io/aggregate-to-admin: {}
            f:rbac.crossplane.io/aggregate-to-edit: {}
            f:rbac.crossplane.io/aggregate-to-ns-admin: {}
            f:rbac.crossplane.io/aggregate-to-ns-edit: {}
          f:ownerReferences:
            .: {}
            k:{"uid":"f8514a8d-b353-41bc-8dea-8e43d7b9b664"}: {}
        f:rules: {}
      manager: crosswatch-rbac-manager
      operation: Update
      time: "2027-01-09T16:38:46Z"
    name: crossplane:composite:apps.platform.example.org:aggregate-to-edit
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: CompositeResourceDefinition
      name: apps.platform.example.org
      uid: f8514a8d-b353-41bc-8dea-8e43d7b9b664
    uid: aaeecd26-5758-4148-a178-09d6c2d669c2
  rules:
  - apiGroups:
    - platform.example.org
    resources:
    - apps
    - apps/status
    verbs:
    - '*'
/registry/clusterroles/crossplane:composite:apps.platform.example.org:aggregate-to-view:
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata:
    creationTimestamp: "2027-01-09T16:38:46Z"
    labels:
      app.kubernetes.io/managed-by: crosswatch-rbac-manager
      crosswatch.io/aggregate-to-xr-view: "true"
      rbac.crossplane.io/aggregate-to-ns-view: "true"
      rbac.crossplane.io/aggregate-to-view: "true"
    managedFields:
    - apiVersion: rbac.authorization.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            .: {}
            f:app.kubernetes.io/managed-by: {}
            f:crosswatch.io/aggregate-to-xr-view: {}
            f:rbac.crossplane.io/aggregate-to-ns-view: {}
            f:rbac.crossplane.io/aggregate-to-view: {}
          f:ownerReferences:
            .: {}
            k:{"uid":"f8514a8d-b353-41bc-8dea-8e43d7b9b664"}: {}
        f:rules: {}
      manager: crosswatch-rbac-manager
      operation: Update
      time: "2027-01-09T16:38:46Z"
    name: crossplane:composite:apps.platform.example.org:aggregate-to-view
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: CompositeResourceDefinition
      name: apps.platform.example.org
      uid: f8514a8d-b353-41bc-8dea-8e43d7b9b664
    uid: 7c4191a0-5292-43f4-ad71-f291fd9c5229
  rules:
  - apiGroups:
    - platform.example.org
    resources:
    - apps
    - apps/status
    verbs:
    - get
    - list
    - watch
/registry/clusterroles/crossplane:composite:apps.platform.example.org:aggregate-to-xr-edit:
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata:
    creationTimestamp: "2027-01-09T16:38:46Z"
    labels:
      app.kubernetes.io/managed-by: crosswatch-rbac-manager
      crosswatch.io/aggregate-to-xr-edit: "true"
    managedFields:
    - apiVersion: rbac.authorization.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            .: {}
            f:app.kubernetes.io/managed-by: {}
            f:crosswatch.io/aggregate-to-xr-edit: {}
          f:ownerReferences:
            .: {}
            k:{"uid":"f8514a8d-b353-41bc-8dea-8e43d7b9b664"}: {}
        f:rules: {}
      manager: crosswatch-rbac-manager
      operation: Update
      time: "2027-01-09T16:38:46Z"
    name: crossplane:composite:apps.platform.example.org:aggregate-to-xr-edit
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: CompositeResourceDefinition
      name: apps.platform.example.org
      uid: f8514a8d-b353-41bc-8dea-8e43d7b9b664
    uid: 3fec42ba-46e1-4dd2-8ce2-d68c81875db5
  rules:
  - apiGroups:
    - platform.example.org
    resources:
    - apps
    verbs:
    - get
    - list
    - watch
    - create
    - update
    - patch
    - delete
/registry/clusterroles/crossplane:composite:xteams.platform.example.org:aggregate-to-browse:
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata:
    creationTimestamp: "2027-01-09T16:38:46Z"
    labels:
      app.kubernetes.io/managed-by: crosswatch-rbac-manager
      rbac.crossplane.io/aggregate-to-browse: "true"
    managedFields:
    - apiVersion: rbac.authorization.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            .: {}
            f:app.kubernetes.io/managed-by: {}
            f:rbac.crossplane.io/aggregate-to-browse: {}
          f:ownerReferences:
            .: {}
            k:{"uid":"28e887d5-a46d-44b0-a122-80dc55c60f07"}: {}
        f:rules: {}
      manager: crosswatch-rbac-manager
      operation: Update
      time: "2027-01-09T16:38:46Z"
    name: crossplane:composite:xteams.platform.example.org:aggregate-to-browse
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: CompositeResourceDefinition
      name: xteams.platform.example.org
      uid: 28e887d5-a46d-44b0-a122-80dc55c60f07
    uid: fd329721-bf49-4767-a2e1-07d7dd840e23
  rules:
  - apiGroups:
    - platform.example.org
    resources:
    - xteams
    - xteams/status
    verbs:
    - get
    - list
    - watch
/registry/clusterroles/crossplane:composite:xteams.platform.example.org:aggregate-to-crossplane:
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata:
    creationTimestamp: "2027-01-09T16:38:44Z"
    labels:
      app.kubernetes.io/managed-by: crosswatch-rbac-manager
      rbac.crossplane.io/aggregate-to-crossplane: "true"
    managedFields:
    - apiVersion: rbac.authorization.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            .: {}
            f:app.kubernetes.io/managed-by: {}
            f:rbac.crossplane.io/aggregate-to-crossplane: {}
          f:ownerReferences:
            .: {}
            k:{"uid":"28e887d5-a46d-44b0-a122-80dc55c60f07"}: {}
        f:rules: {}
      manager: crosswatch-rbac-manager
      operation: Update
      time: "2027-01-09T16:38:44Z"
    name: crossplane:composite:xteams.platform.example.org:aggregate-to-crossplane
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: CompositeResourceDefinition
      name: xteams.platform.example.org
      uid: 28e887d5-a46d-44b0-a122-80dc55c60f07
    uid: 90c6fae6-e94f-477e-82da-7e834b381b4e
  rules:
  - apiGroups:
    - platform.example.org
    resources:
    - teams
    - teams/status
    - xteams
    - xteams/status
    verbs:
    - '*'
  - apiGroups:
    - platform.example.org
    resources:
    - teams/finalizers
    - xteams/finalizers
    verbs:
    - update
/registry/clusterroles/crossplane:composite:xteams.platform.example.org:aggregate-to-edit:
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata:
    creationTimestamp: "2027-01-09T16:38:46Z"
    labels:
      app.kubernetes.io/managed-by: crosswatch-rbac-manager
      rbac.crossplane.io/aggregate-to-admin: "true"
      rbac.crossplane.io/aggregate-to-edit: "true"
      rbac.crossplane.io/aggregate-to-ns-admin: "true"
      rbac.crossplane.io/aggregate-to-ns-edit: "true"
    managedFields:
    - apiVersion: rbac.authorization.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            .: {}
            f:app.kubernetes.io/managed-by: {}
            f:rbac.crossplane.io/aggregate-to-admin: {}
            f:rbac.crossplane.io/aggregate-to-edit: {}
            f:rbac.crossplane.io/aggregate-to-ns-admin: {}
            f:rbac.crossplane.io/aggregate-to-ns-edit: {}
          f:ownerReferences:
            .: {}
            k:{"uid":"28e887d5-a46d-44b0-a122-80dc55c60f07"}: {}
        f:rules: {}
      manager: crosswatch-rbac-manager
      operation: Update
      time: "2027-01-09T16:38:46Z"
    name: crossplane:composite:xteams.platform.example.org:aggregate-to-edit
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: CompositeResourceDefinition
      name: xteams.platform.example.org
      uid: 28e887d5-a46d-44b0-a122-80dc55c60f07
    uid: 1c912259-ee6b-4d89-b77a-6457ef294a77
  rules:
  - apiGroups:
    - platform.example.org
    resources:
    - teams
    - teams/status
    - xteams
    - xteams/status
    verbs:
    - '*'
/registry/clusterroles/crossplane:composite:xteams.platform.example.org:aggregate-to-view:
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata:
    creationTimestamp: "2027-01-09T16:38:46Z"
    labels:
      app.kubernetes.io/managed-by: crosswatch-rbac-manager
      crosswatch.io/aggregate-to-xr-view: "true"
      rbac.crossplane.io/aggregate-to-ns-view: "true"
      rbac.crossplane.io/aggregate-to-view: "true"
    managedFields:
    - apiVersion: rbac.authorization.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            .: {}
            f:app.kubernetes.io/managed-by: {}
            f:crosswatch.io/aggregate-to-xr-view: {}
            f:rbac.crossplane.io/aggregate-to-ns-view: {}
            f:rbac.crossplane.io/aggregate-to-view: {}
          f:ownerReferences:
            .: {}
            k:{"uid":"28e887d5-a46d-44b0-a122-80dc55c60f07"}: {}
        f:rules: {}
      manager: crosswatch-rbac-manager
      operation: Update
      time: "2027-01-09T16:38:46Z"
    name: crossplane:composite:xteams.platform.example.org:aggregate-to-view
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: CompositeResourceDefinition
      name: xteams.platform.example.org
      uid: 28e887d5-a46d-44b0-a122-80dc55c60f07
    uid: 56e299cf-8060-482d-b8e8-fe57c4ac74d6
  rules:
  - apiGroups:
    - platform.example.org
    resources:
    - teams
    - teams/status
    - xteams
    - xteams/status
    verbs:
    - get
    - list
    - watch
/registry/clusterroles/crossplane:composite:xteams.platform.example.org:aggregate-to-xr-edit:
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata:
    creationTimestamp: "2027-01-09T16:38:46Z"
    labels:
      app.kubernetes.io/managed-by: crosswatch-rbac-manager
      crosswatch.io/aggregate-to-xr-edit: "true"
    managedFields:
    - apiVersion: rbac.authorization.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            .: {}
            f:app.kubernetes.io/managed-by: {}
            f:crosswatch.io/aggregate-to-xr-edit: {}
          f:ownerReferences:
            .: {}
            k:{"uid":"28e887d5-a46d-44b0-a122-80dc55c60f07"}: {}
        f:rules: {}
      manager: crosswatch-rbac-manager
      operation: Update
      time: "2027-01-09T16:38:46Z"
    name: crossplane:composite:xteams.platform.example.org:aggregate-to-xr-edit
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: CompositeResourceDefinition
      name: xteams.platform.example.org
      uid: 28e887d5-a46d-44b0-a122-80dc55c60f07
    uid: 16001ff9-c9b2-48f1-a18e-94d7f8f33f95
  rules:
  - apiGroups:
    - platform.example.org
    resources:
    - teams
    - xteams
    verbs:
    - get
    - list
    - watch
    - create
    - update
    - patch
    - delete
/registry/configmaps/team-a/foreground-settings:
  apiVersion: v1
  kind: ConfigMap
  metadata:
    annotations:
      crossplane.io/composition-resource-name: settings
    creationTimestamp: "2027-01-09T16:38:48Z"
    labels:
      crossplane.io/composite: foreground
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
          f:labels:
            f:crossplane.io/composite: {}
          f:ownerReferences:
            k:{"uid":"5c184ba5-fc2b-4172-814c-392dd55306b3"}: {}
      manager: apiextensions.crossplane.io/composed/b3ff7eaf5521cec51537c552c32a6018bd6f4ceb6a5368a3d4b1c6ceb5424534
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    name: foreground-settings
    namespace: team-a
    ownerReferences:
    - apiVersion: platform.example.org/v1
      blockOwnerDeletion: true
      controller: true
      kind: App
      name: foreground
      uid: 5c184ba5-fc2b-4172-814c-392dd55306b3
    uid: eb217a1f-c400-4e1e-adef-a17d35d91e3f
/registry/crosswatch.io/dependencywatchstatuses/apps.platform.example.org:
  apiVersion: crosswatch.io/v1alpha1
  kind: DependencyWatchStatus
  metadata:
    creationTimestamp: "2027-01-09T16:38:45Z"
    generation: 1
    managedFields:
    - apiVersion: crosswatch.io/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            k:{"uid":"f8514a8d-b353-41bc-8dea-8e43d7b9b664"}: {}
      manager: crosswatch.io/watchstatus
      operation: Apply
      time: "2027-01-09T16:38:45Z"
    - apiVersion: crosswatch.io/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:status: {}
      manager: crosswatch.io/watchstatus
      operation: Apply
      subresource: status
      time: "2027-01-09T16:38:50Z"
    name: apps.platform.example.org
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: CompositeResourceDefinition
      name: apps.platform.example.org
      uid: f8514a8d-b353-41bc-8dea-8e43d7b9b664
    uid: 4c3cb3e3-6a11-4c51-9ab5-09bd670caeed
  status:
    backlog:
      longestWait: 0s
      waiting: 0
    compositeType:
      apiVersion: platform.example.org/v1
      kind: App
    composites:
      healthy: 9
      known: 9
      ready: 9
      synced: 9
      tracked: 9
      unhealthy: 0
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      reason: Tracked
      status: "True"
      type: Converged
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      reason: WatchesActive
      status: "True"
      type: Watching
    kinds:
    - apiVersion: v1
      bytes: 23239
      composed: 11
      dependents: 7
      kind: Secret
      objects: 16
      references: 15
      required: 4
      store: OnDemand
      unmatched: 0
      watch: Active
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      bytes: 21627
      composed: 11
      dependents: 9
      kind: Bucket
      objects: 11
      references: 11
      required: 0
      store: Full
      unmatched: 0
      watch: Active
    - apiVersion: v1
      bytes: 2956
      composed: 1
      dependents: 1
      kind: ConfigMap
      objects: 3
      references: 1
      required: 0
      store: Full
      unmatched: 0
      watch: Active
    lastPublishedTime: "2027-01-09T16:38:50Z"
    references:
      byLabels: 0
      byName: 27
      composed: 23
      required: 4
      total: 27
      unmatched: 0
    watches:
      active: 3
      failed: 0
      wanted: 3
/registry/crosswatch.io/dependencywatchstatuses/cluster:
  apiVersion: crosswatch.io/v1alpha1
  kind: DependencyWatchStatus
  metadata:
    creationTimestamp: "2027-01-09T16:38:45Z"
    generation: 1
    managedFields:
    - apiVersion: crosswatch.io/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:status: {}
      manager: crosswatch.io/watchstatus
      operation: Apply
      subresource: status
      time: "2027-01-09T16:38:50Z"
    name: cluster
    uid: e2e054d9-74d7-4225-99c8-db71026750ed
  status:
    backlog:
      longestWait: 0s
      waiting: 0
    composites:
      healthy: 10
      known: 10
      ready: 10
      synced: 10
      tracked: 10
      unhealthy: 0
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      reason: Tracked
      status: "True"
      type: Converged
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      reason: WatchesActive
      status: "True"
      type: Watching
    kinds:
    - apiVersion: v1
      bytes: 23239
      composed: 13
      dependents: 8
      kind: Secret
      objects: 16
      references: 18
      required: 5
      store: OnDemand
      unmatched: 0
      watch: Active
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      bytes: 21627
      composed: 11
      dependents: 9
      kind: Bucket
      objects: 11
      references: 11
      required: 0
      store: Full
      unmatched: 0
      watch: Active
    - apiVersion: v1
      bytes: 2956
      composed: 1
      dependents: 1
      kind: ConfigMap
      objects: 3
      references: 1
      required: 0
      store: Full
      unmatched: 0
      watch: Active
    - apiVersion: s3.aws.upbound.io/v1beta1
      bytes: 2382
      composed: 1
      dependents: 1
      kind: Bucket
      objects: 1
      references: 1
      required: 0
      store: Full
      unmatched: 0
      watch: Active
    lastPublishedTime: "2027-01-09T16:38:50Z"
    objects: 42
    operator:
      leader: vm_a9827918-2c3f-41de-a5eb-50c2b647607e
      version: (devel)
    references:
      byLabels: 0
      byName: 31
      composed: 26
      required: 5
      total: 31
      unmatched: 0
    sharedWatches:
    - apiVersion: v1
      bytes: 23239
      controllers: 2
      kind: Secret
      objects: 16
      state: Active
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      bytes: 21627
      controllers: 1
      kind: Bucket
      objects: 11
      state: Active
    - apiVersion: platform.example.org/v1
      bytes: 30737
      controllers: 1
      kind: App
      objects: 9
      state: Active
    - apiVersion: v1
      bytes: 2956
      controllers: 1
      kind: ConfigMap
      objects: 3
      state: Active
    - apiVersion: platform.example.org/v1
      bytes: 2702
      controllers: 1
      kind: Team
      objects: 1
      state: Active
    - apiVersion: platform.example.org/v1
      bytes: 3546
      controllers: 2
      kind: XTeam
      objects: 1
      state: Active
    - apiVersion: s3.aws.upbound.io/v1beta1
      bytes: 2382
      controllers: 1
      kind: Bucket
      objects: 1
      state: Active
    watches:
      active: 4
      failed: 0
      wanted: 4
/registry/crosswatch.io/dependencywatchstatuses/xteams.platform.example.org:
  apiVersion: crosswatch.io/v1alpha1
  kind: DependencyWatchStatus
  metadata:
    creationTimestamp: "2027-01-09T16:38:45Z"
    generation: 1
    managedFields:
    - apiVersion: crosswatch.io/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            k:{"uid":"28e887d5-a46d-44b0-a122-80dc55c60f07"}: {}
      manager: crosswatch.io/watchstatus
      operation: Apply
      time: "2027-01-09T16:38:45Z"
    - apiVersion: crosswatch.io/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:status: {}
      manager: crosswatch.io/watchstatus
      operation: Apply
      subresource: status
      time: "2027-01-09T16:38:50Z"
    name: xteams.platform.example.org
    ownerReferences:
    - apiVersion: apiextensions.crossplane.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: CompositeResourceDefinition
      name: xteams.platform.example.org
      uid: 28e887d5-a46d-44b0-a122-80dc55c60f07
    uid: 55dcd569-d3df-43fa-899a-b5efcd21f604
  status:
    backlog:
      longestWait: 0s
      waiting: 0
    compositeType:
      apiVersion: platform.example.org/v1
      kind: XTeam
    composites:
      healthy: 1
      known: 1
      ready: 1
      synced: 1
      tracked: 1
      unhealthy: 0
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      reason: Tracked
      status: "True"
      type: Converged
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      reason: WatchesActive
      status: "True"
      type: Watching
    kinds:
    - apiVersion: v1
      bytes: 23239
      composed: 2
      dependents: 1
      kind: Secret
      objects: 16
      references: 3
      required: 1
      store: OnDemand
      unmatched: 0
      watch: Active
    - apiVersion: s3.aws.upbound.io/v1beta1
      bytes: 2382
      composed: 1
      dependents: 1
      kind: Bucket
      objects: 1
      references: 1
      required: 0
      store: Full
      unmatched: 0
      watch: Active
    lastPublishedTime: "2027-01-09T16:38:50Z"
    references:
      byLabels: 0
      byName: 4
      composed: 3
      required: 1
      total: 4
      unmatched: 0
    watches:
      active: 2
      failed: 0
      wanted: 2
/registry/namespaces/team-a:
  apiVersion: v1
  kind: Namespace
  metadata:
    creationTimestamp: "2027-01-09T16:38:44Z"
    labels:
      kubernetes.io/metadata.name: team-a
    name: team-a
    uid: c209fd7d-1aa2-4d7e-9c8b-3be797766613
  spec:
    finalizers:
    - kubernetes
  status:
    phase: Active
/registry/ops.crossplane.io/operations/rotate:
  apiVersion: ops.crossplane.io/v1alpha1
  kind: Operation
  metadata:
    annotations:
      crosswatch.io/operation-result: '{"name":"rotate","uid":"50dc08c4-4d00-4d11-905b-ebd098d0533b","succeeded":true,"time":"2027-01-09T16:38:53Z"}'
    creationTimestamp: "2027-01-09T16:38:53Z"
    generation: 1
    managedFields:
    - apiVersion: ops.crossplane.io/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:mode: {}
          f:pipeline:
            k:{"step":"rotate"}:
              .: {}
              f:functionRef:
                f:name: {}
              f:input:
                f:apiVersion: {}
                f:kind: {}
                f:resources:
                  .: {}
                  f:token:
                    .: {}
                    f:apiVersion: {}
                    f:kind: {}
                    f:metadata:
                      .: {}
                      f:name: {}
                      f:namespace: {}
              f:step: {}
      manager: kubectl
      operation: Apply
      time: "2027-01-09T16:38:53Z"
    - apiVersion: ops.crossplane.io/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:crosswatch.io/operation-result: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:53Z"
    - apiVersion: ops.crossplane.io/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:appliedResourceRefs: {}
          f:conditions:
            .: {}
            k:{"type":"Succeeded"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Synced"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"ValidPipeline"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
          f:observedGeneration: {}
      manager: crosswatch
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:53Z"
    name: rotate
    uid: 50dc08c4-4d00-4d11-905b-ebd098d0533b
  spec:
    mode: Pipeline
    pipeline:
    - functionRef:
        name: declared
      input:
        apiVersion: declared.example.org/v1
        kind: Input
        resources:
          token:
            apiVersion: v1
            kind: Secret
            metadata:
              name: token
              namespace: team-a
      step: rotate
  status:
    appliedResourceRefs:
    - apiVersion: v1
      kind: Secret
      name: token
      namespace: team-a
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:53Z"
      observedGeneration: 1
      reason: PipelineSuccess
      status: "True"
      type: Succeeded
    - lastTransitionTime: "2027-01-09T16:38:53Z"
      observedGeneration: 1
      reason: ValidPipeline
      status: "True"
      type: ValidPipeline
    - lastTransitionTime: "2027-01-09T16:38:53Z"
      observedGeneration: 1
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    observedGeneration: 1
/registry/pkg.crossplane.io/deploymentruntimeconfigs/default:
  apiVersion: pkg.crossplane.io/v1beta1
  kind: DeploymentRuntimeConfig
  metadata:
    creationTimestamp: "2027-01-09T16:38:45Z"
    generation: 1
    managedFields:
    - apiVersion: pkg.crossplane.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:45Z"
    name: default
    uid: 559f0414-2bf7-4ddd-8c8b-962b9660c8e8
  spec: {}
/registry/pkg.crossplane.io/locks/lock:
  apiVersion: pkg.crossplane.io/v1beta1
  kind: Lock
  metadata:
    creationTimestamp: "2027-01-09T16:38:45Z"
    generation: 1
    name: lock
    uid: 3d3317db-1bf5-49fe-94f3-39eb3d27caa9
/registry/platform.example.org/apps/team-a/background:
  apiVersion: platform.example.org/v1
  kind: App
  metadata:
    creationTimestamp: "2027-01-09T16:38:47Z"
    finalizers:
    - composite.apiextensions.crossplane.io
    generation: 3
    labels:
      crossplane.io/composite: background
    managedFields:
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:resources: {}
      manager: kubectl
      operation: Apply
      time: "2027-01-09T16:38:47Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:crossplane:
            f:resourceRefs: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:conditions:
            k:{"type":"Healthy"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Ready"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Responsive"}:
              .: {}
              f:lastTransitionTime: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Synced"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
          f:crosswatch:
            f:namespaces: {}
            f:protectedData:
              f:count: {}
              f:resources: {}
          f:observedGeneration: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      subresource: status
      time: "2027-01-09T16:38:49Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:finalizers:
            .: {}
            v:"composite.apiextensions.crossplane.io": {}
          f:labels:
            .: {}
            f:crossplane.io/composite: {}
        f:spec:
          f:crossplane:
            .: {}
            f:compositionRef:
              .: {}
              f:name: {}
            f:compositionRevisionRef:
              .: {}
              f:name: {}
            f:compositionUpdatePolicy: {}
      manager: crossplane
      operation: Update
      time: "2027-01-09T16:38:47Z"
    name: background
    namespace: team-a
    uid: 53b1d6ef-f3dc-4055-ab0c-b01020abd7f8
  spec:
    crossplane:
      compositionRef:
        name: app
      compositionRevisionRef:
        name: app-c3fdd1f
      compositionUpdatePolicy: Automatic
      resourceRefs:
      - apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        name: background-db
      - apiVersion: v1
        kind: Secret
        name: background-password
    resources:
      db:
        apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        metadata:
          annotations:
            crossplane.io/external-name: background-db
          name: background-db
        spec:
          forProvider:
            passwordSecretRef:
              key: password
              name: background-password
          managementPolicies:
          - Observe
          - Create
          - Update
          - LateInitialize
          writeConnectionSecretToRef:
            name: background-connection
      password:
        apiVersion: v1
        kind: Secret
        metadata:
          name: background-password
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      observedGeneration: 3
      reason: ResourcesHealthy
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 3
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      reason: WatchCircuitClosed
      status: "True"
      type: Responsive
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 3
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    crosswatch:
      namespaces:
      - 2:P1XQoftb+3voQKW1DylAtw
      protectedData:
        count: 1
        resources:
        - Bucket/background-db
    observedGeneration: 3
/registry/platform.example.org/apps/team-a/double:
  apiVersion: platform.example.org/v1
  kind: App
  metadata:
    creationTimestamp: "2027-01-09T16:38:47Z"
    finalizers:
    - composite.apiextensions.crossplane.io
    generation: 5
    labels:
      crossplane.io/composite: double
    managedFields:
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:resources: {}
      manager: kubectl
      operation: Apply
      time: "2027-01-09T16:38:47Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:crossplane:
            f:resourceRefs: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      time: "2027-01-09T16:38:50Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:conditions:
            k:{"type":"Healthy"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Ready"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Responsive"}:
              .: {}
              f:lastTransitionTime: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Synced"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
          f:crosswatch:
            f:healthLostAt: {}
            f:namespaces: {}
            f:protectedData:
              f:count: {}
              f:resources: {}
          f:observedGeneration: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      subresource: status
      time: "2027-01-09T16:38:50Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:finalizers:
            .: {}
            v:"composite.apiextensions.crossplane.io": {}
          f:labels:
            .: {}
            f:crossplane.io/composite: {}
        f:spec:
          f:crossplane:
            .: {}
            f:compositionRef:
              .: {}
              f:name: {}
            f:compositionRevisionRef:
              .: {}
              f:name: {}
            f:compositionUpdatePolicy: {}
      manager: crossplane
      operation: Update
      time: "2027-01-09T16:38:47Z"
    name: double
    namespace: team-a
    uid: 0c607b7d-4ece-4364-b793-ae2575eb005d
  spec:
    crossplane:
      compositionRef:
        name: app
      compositionRevisionRef:
        name: app-c3fdd1f
      compositionUpdatePolicy: Automatic
      resourceRefs:
      - apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        name: double-db
      - apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        name: double-other
      - apiVersion: v1
        kind: Secret
        name: double-password
    resources:
      db:
        apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        metadata:
          annotations:
            crossplane.io/external-name: double-db
          name: double-db
        spec:
          forProvider:
            passwordSecretRef:
              key: password
              name: double-password
          managementPolicies:
          - Observe
          - Create
          - Update
          - LateInitialize
      other:
        apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        metadata:
          annotations:
            crossplane.io/external-name: double-other
          name: double-other
        spec:
          forProvider:
            passwordSecretRef:
              key: password
              name: double-password
          managementPolicies:
          - Observe
          - Create
          - Update
          - LateInitialize
      password:
        apiVersion: v1
        kind: Secret
        metadata:
          name: double-password
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:50Z"
      observedGeneration: 5
      reason: ResourcesHealthy
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 5
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      reason: WatchCircuitClosed
      status: "True"
      type: Responsive
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 5
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    crosswatch:
      healthLostAt: "2027-01-09T16:38:50.252652Z"
      namespaces:
      - 2:P1XQoftb+3uJS5R7iwS1MuhApbUPKUC3
      protectedData:
        count: 2
        resources:
        - Bucket/double-db
        - Bucket/double-other
    observedGeneration: 5
/registry/platform.example.org/apps/team-a/first:
  apiVersion: platform.example.org/v1
  kind: App
  metadata:
    creationTimestamp: "2027-01-09T16:38:47Z"
    finalizers:
    - composite.apiextensions.crossplane.io
    generation: 3
    labels:
      crossplane.io/composite: first
    managedFields:
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:crossplane:
            f:resourceRefs: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      time: "2027-01-09T16:38:47Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:resources: {}
      manager: kubectl
      operation: Apply
      time: "2027-01-09T16:38:47Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:conditions:
            k:{"type":"Healthy"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Ready"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Responsive"}:
              .: {}
              f:lastTransitionTime: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Synced"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
          f:crosswatch:
            f:namespaces: {}
            f:protectedData:
              f:count: {}
              f:resources: {}
          f:observedGeneration: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      subresource: status
      time: "2027-01-09T16:38:49Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:finalizers:
            .: {}
            v:"composite.apiextensions.crossplane.io": {}
          f:labels:
            .: {}
            f:crossplane.io/composite: {}
        f:spec:
          f:crossplane:
            .: {}
            f:compositionRef:
              .: {}
              f:name: {}
            f:compositionRevisionRef:
              .: {}
              f:name: {}
            f:compositionUpdatePolicy: {}
      manager: crossplane
      operation: Update
      time: "2027-01-09T16:38:47Z"
    name: first
    namespace: team-a
    uid: b3fd1d76-782c-4a7b-ba3b-9f67baab5f99
  spec:
    crossplane:
      compositionRef:
        name: app
      compositionRevisionRef:
        name: app-c3fdd1f
      compositionUpdatePolicy: Automatic
      resourceRefs:
      - apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        name: first-db
    resources:
      db:
        apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        metadata:
          annotations:
            crossplane.io/external-name: shared
          name: first-db
        spec:
          forProvider: {}
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      observedGeneration: 3
      reason: ResourcesHealthy
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 3
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      reason: WatchCircuitClosed
      status: "True"
      type: Responsive
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 3
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    crosswatch:
      namespaces:
      - 2:P1XQoftb+3s
      protectedData:
        count: 1
        resources:
        - Bucket/first-db
    observedGeneration: 3
/registry/platform.example.org/apps/team-a/foreground:
  apiVersion: platform.example.org/v1
  kind: App
  metadata:
    creationTimestamp: "2027-01-09T16:38:47Z"
    finalizers:
    - composite.apiextensions.crossplane.io
    generation: 3
    labels:
      crossplane.io/composite: foreground
    managedFields:
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:resources: {}
      manager: kubectl
      operation: Apply
      time: "2027-01-09T16:38:47Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:crossplane:
            f:resourceRefs: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:conditions:
            k:{"type":"Healthy"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Ready"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Responsive"}:
              .: {}
              f:lastTransitionTime: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Synced"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
          f:crosswatch:
            f:namespaces: {}
            f:protectedData:
              f:count: {}
              f:resources: {}
          f:observedGeneration: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      subresource: status
      time: "2027-01-09T16:38:49Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:finalizers:
            .: {}
            v:"composite.apiextensions.crossplane.io": {}
          f:labels:
            .: {}
            f:crossplane.io/composite: {}
        f:spec:
          f:crossplane:
            .: {}
            f:compositionRef:
              .: {}
              f:name: {}
            f:compositionRevisionRef:
              .: {}
              f:name: {}
            f:compositionUpdatePolicy: {}
      manager: crossplane
      operation: Update
      time: "2027-01-09T16:38:47Z"
    name: foreground
    namespace: team-a
    uid: 5c184ba5-fc2b-4172-814c-392dd55306b3
  spec:
    crossplane:
      compositionRef:
        name: app
      compositionRevisionRef:
        name: app-c3fdd1f
      compositionUpdatePolicy: Automatic
      resourceRefs:
      - apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        name: foreground-db
      - apiVersion: v1
        kind: ConfigMap
        name: foreground-settings
      - apiVersion: v1
        kind: Secret
        name: foreground-password
    resources:
      db:
        apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        metadata:
          annotations:
            crossplane.io/external-name: foreground-db
          name: foreground-db
        spec:
          forProvider:
            passwordSecretRef:
              key: password
              name: foreground-password
          managementPolicies:
          - Observe
          - Create
          - Update
          - LateInitialize
          writeConnectionSecretToRef:
            name: foreground-connection
      password:
        apiVersion: v1
        kind: Secret
        metadata:
          name: foreground-password
      settings:
        apiVersion: v1
        kind: ConfigMap
        metadata:
          name: foreground-settings
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      observedGeneration: 3
      reason: ResourcesHealthy
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 3
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      reason: WatchCircuitClosed
      status: "True"
      type: Responsive
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 3
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    crosswatch:
      namespaces:
      - 2:P1XQoftb+3voQKW1DylAt//0vjQbveHe
      protectedData:
        count: 1
        resources:
        - Bucket/foreground-db
    observedGeneration: 3
/registry/platform.example.org/apps/team-a/pruned:
  apiVersion: platform.example.org/v1
  kind: App
  metadata:
    annotations:
      crosswatch.io/prune: bihdgoqisp
    creationTimestamp: "2027-01-09T16:38:47Z"
    finalizers:
    - composite.apiextensions.crossplane.io
    generation: 7
    labels:
      crossplane.io/composite: pruned
    managedFields:
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:resources: {}
      manager: kubectl
      operation: Apply
      time: "2027-01-09T16:38:47Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:crossplane:
            f:resourceRefs: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      time: "2027-01-09T16:38:52Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:conditions:
            k:{"type":"Healthy"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Ready"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Responsive"}:
              .: {}
              f:lastTransitionTime: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Synced"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
          f:crosswatch:
            f:deletions: {}
            f:healthLostAt: {}
            f:namespaces: {}
            f:protectedData:
              f:count: {}
              f:resources: {}
          f:observedGeneration: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      subresource: status
      time: "2027-01-09T16:38:52Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:finalizers:
            .: {}
            v:"composite.apiextensions.crossplane.io": {}
          f:labels:
            .: {}
            f:crossplane.io/composite: {}
        f:spec:
          f:crossplane:
            .: {}
            f:compositionRef:
              .: {}
              f:name: {}
            f:compositionRevisionRef:
              .: {}
              f:name: {}
            f:compositionUpdatePolicy: {}
      manager: crossplane
      operation: Update
      time: "2027-01-09T16:38:47Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crosswatch.io/prune: {}
        f:spec:
          f:omit: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:50Z"
    name: pruned
    namespace: team-a
    uid: fda1c902-2108-425a-bef6-491a0c4ae92f
  spec:
    crossplane:
      compositionRef:
        name: app
      compositionRevisionRef:
        name: app-c3fdd1f
      compositionUpdatePolicy: Automatic
      resourceRefs:
      - apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        name: pruned-db
      - apiVersion: v1
        kind: Secret
        name: pruned-password
    omit:
    - other
    resources:
      db:
        apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        metadata:
          annotations:
            crossplane.io/external-name: pruned-db
          name: pruned-db
        spec:
          forProvider:
            passwordSecretRef:
              key: password
              name: pruned-password
          managementPolicies:
          - Observe
          - Create
          - Update
          - LateInitialize
      other:
        apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        metadata:
          annotations:
            crossplane.io/external-name: pruned-other
          name: pruned-other
        spec:
          forProvider:
            passwordSecretRef:
              key: password
              name: pruned-password
          managementPolicies:
          - Observe
          - Create
          - Update
          - LateInitialize
      password:
        apiVersion: v1
        kind: Secret
        metadata:
          name: pruned-password
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:50Z"
      observedGeneration: 7
      reason: ResourcesHealthy
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 7
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      reason: WatchCircuitClosed
      status: "True"
      type: Responsive
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 7
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    crosswatch:
      deletions:
      - apiVersion: s3.aws.m.upbound.io/v1beta1
        dueAt: "2027-01-09T16:38:51.912125Z"
        effect: Orphans
        kind: Bucket
        name: pruned-other
        namespace: team-a
        protected: true
        resourceName: other
        startedAt: "2027-01-09T16:38:50.912125Z"
        state: Done
        uid: 6fc251a8-0f97-4086-9051-2450eda9c9ef
      healthLostAt: "2027-01-09T16:38:50.647486Z"
      namespaces:
      - 2:P1XQoftb+3voQKW1DylAtw
      protectedData:
        count: 1
        resources:
        - Bucket/pruned-db
    observedGeneration: 7
/registry/platform.example.org/apps/team-a/recreated:
  apiVersion: platform.example.org/v1
  kind: App
  metadata:
    creationTimestamp: "2027-01-09T16:38:52Z"
    finalizers:
    - composite.apiextensions.crossplane.io
    generation: 3
    labels:
      crossplane.io/composite: recreated
    managedFields:
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:crossplane:
            f:resourceRefs: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      time: "2027-01-09T16:38:52Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:resources: {}
      manager: kubectl
      operation: Apply
      time: "2027-01-09T16:38:52Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:conditions:
            k:{"type":"Healthy"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Ready"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Responsive"}:
              .: {}
              f:lastTransitionTime: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Synced"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
          f:crosswatch:
            f:namespaces: {}
            f:protectedData:
              f:count: {}
              f:resources: {}
          f:observedGeneration: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      subresource: status
      time: "2027-01-09T16:38:53Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:finalizers:
            .: {}
            v:"composite.apiextensions.crossplane.io": {}
          f:labels:
            .: {}
            f:crossplane.io/composite: {}
        f:spec:
          f:crossplane:
            .: {}
            f:compositionRef:
              .: {}
              f:name: {}
            f:compositionRevisionRef:
              .: {}
              f:name: {}
            f:compositionUpdatePolicy: {}
      manager: crossplane
      operation: Update
      time: "2027-01-09T16:38:52Z"
    name: recreated
    namespace: team-a
    uid: 47fa630c-2d60-4085-b296-ba1f13e2444a
  spec:
    crossplane:
      compositionRef:
        name: app
      compositionRevisionRef:
        name: app-c3fdd1f
      compositionUpdatePolicy: Automatic
      resourceRefs:
      - apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        name: recreated-db
    resources:
      db:
        apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        metadata:
          annotations:
            crossplane.io/external-name: recreated-db
          name: recreated-db
        spec:
          forProvider:
            autoGeneratePassword: true
            passwordSecretRef:
              key: password
              name: recreated-password
          managementPolicies:
          - Observe
          - Create
          - Update
          - LateInitialize
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:53Z"
      observedGeneration: 3
      reason: ResourcesHealthy
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-09T16:38:52Z"
      observedGeneration: 3
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:52Z"
      reason: WatchCircuitClosed
      status: "True"
      type: Responsive
    - lastTransitionTime: "2027-01-09T16:38:52Z"
      observedGeneration: 3
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    crosswatch:
      namespaces:
      - 2:P1XQoftb+3s
      protectedData:
        count: 1
        resources:
        - Bucket/recreated-db
    observedGeneration: 3
/registry/platform.example.org/apps/team-a/second:
  apiVersion: platform.example.org/v1
  kind: App
  metadata:
    creationTimestamp: "2027-01-09T16:38:47Z"
    finalizers:
    - composite.apiextensions.crossplane.io
    generation: 4
    labels:
      crossplane.io/composite: second
    managedFields:
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:crossplane:
            f:resourceRefs: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      time: "2027-01-09T16:38:47Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:conditions:
            k:{"type":"Healthy"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Ready"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Responsive"}:
              .: {}
              f:lastTransitionTime: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Synced"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
          f:crosswatch:
            f:healthLostAt: {}
            f:namespaces: {}
            f:protectedData:
              f:count: {}
              f:resources: {}
          f:observedGeneration: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      subresource: status
      time: "2027-01-09T16:38:53Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:finalizers:
            .: {}
            v:"composite.apiextensions.crossplane.io": {}
          f:labels:
            .: {}
            f:crossplane.io/composite: {}
        f:spec:
          f:crossplane:
            .: {}
            f:compositionRef:
              .: {}
              f:name: {}
            f:compositionRevisionRef:
              .: {}
              f:name: {}
            f:compositionUpdatePolicy: {}
      manager: crossplane
      operation: Update
      time: "2027-01-09T16:38:47Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:resources: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:53Z"
    name: second
    namespace: team-a
    uid: 391e7491-b584-4333-b32c-114f66164c42
  spec:
    crossplane:
      compositionRef:
        name: app
      compositionRevisionRef:
        name: app-c3fdd1f
      compositionUpdatePolicy: Automatic
      resourceRefs:
      - apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        name: second-db
    resources:
      db:
        apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        metadata:
          annotations:
            crossplane.io/external-name: shared
          name: second-db
        spec:
          forProvider: {}
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:53Z"
      observedGeneration: 4
      reason: ResourcesHealthy
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 4
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      reason: WatchCircuitClosed
      status: "True"
      type: Responsive
    - lastTransitionTime: "2027-01-09T16:38:53Z"
      observedGeneration: 4
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    crosswatch:
      healthLostAt: "2027-01-09T16:38:53.067959Z"
      namespaces:
      - 2:P1XQoftb+3s
      protectedData:
        count: 1
        resources:
        - Bucket/second-db
    observedGeneration: 4
/registry/platform.example.org/apps/team-a/single:
  apiVersion: platform.example.org/v1
  kind: App
  metadata:
    creationTimestamp: "2027-01-09T16:38:46Z"
    finalizers:
    - composite.apiextensions.crossplane.io
    generation: 3
    labels:
      crossplane.io/composite: single
    managedFields:
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:resources: {}
      manager: kubectl
      operation: Apply
      time: "2027-01-09T16:38:46Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:crossplane:
            f:resourceRefs: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:conditions:
            k:{"type":"Healthy"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Ready"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Responsive"}:
              .: {}
              f:lastTransitionTime: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Synced"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
          f:crosswatch:
            f:namespaces: {}
            f:protectedData:
              f:count: {}
              f:resources: {}
          f:observedGeneration: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      subresource: status
      time: "2027-01-09T16:38:49Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:finalizers:
            .: {}
            v:"composite.apiextensions.crossplane.io": {}
          f:labels:
            .: {}
            f:crossplane.io/composite: {}
        f:spec:
          f:crossplane:
            .: {}
            f:compositionRef:
              .: {}
              f:name: {}
            f:compositionRevisionRef:
              .: {}
              f:name: {}
            f:compositionUpdatePolicy: {}
      manager: crossplane
      operation: Update
      time: "2027-01-09T16:38:47Z"
    name: single
    namespace: team-a
    uid: 70c0011b-9a7d-46ba-aeaf-b85df0fcbb45
  spec:
    crossplane:
      compositionRef:
        name: app
      compositionRevisionRef:
        name: app-c3fdd1f
      compositionUpdatePolicy: Automatic
      resourceRefs:
      - apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        name: single-db
      - apiVersion: v1
        kind: Secret
        name: single-password
    resources:
      db:
        apiVersion: s3.aws.m.upbound.io/v1beta1
        kind: Bucket
        metadata:
          annotations:
            crossplane.io/external-name: single-db
          name: single-db
        spec:
          forProvider:
            passwordSecretRef:
              key: password
              name: single-password
          managementPolicies:
          - Observe
          - Create
          - Update
          - LateInitialize
          writeConnectionSecretToRef:
            name: single-connection
      password:
        apiVersion: v1
        kind: Secret
        metadata:
          name: single-password
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      observedGeneration: 3
      reason: ResourcesHealthy
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 3
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      reason: WatchCircuitClosed
      status: "True"
      type: Responsive
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 3
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    crosswatch:
      namespaces:
      - 2:P1XQoftb+3voQKW1DylAtw
      protectedData:
        count: 1
        resources:
        - Bucket/single-db
    observedGeneration: 3
/registry/platform.example.org/teams/team-a/payments:
  apiVersion: platform.example.org/v1
  kind: Team
  metadata:
    creationTimestamp: "2027-01-09T16:38:47Z"
    finalizers:
    - finalizer.apiextensions.crossplane.io
    generation: 3
    managedFields:
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:resources: {}
      manager: kubectl
      operation: Apply
      time: "2027-01-09T16:38:47Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:finalizers:
            .: {}
            v:"finalizer.apiextensions.crossplane.io": {}
        f:spec:
          f:compositionRef:
            .: {}
            f:name: {}
          f:compositionRevisionRef:
            .: {}
            f:name: {}
          f:resourceRef:
            .: {}
            f:apiVersion: {}
            f:kind: {}
            f:name: {}
      manager: crossplane
      operation: Update
      time: "2027-01-09T16:38:48Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:conditions:
            .: {}
            k:{"type":"Healthy"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Ready"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Synced"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
          f:crosswatch:
            .: {}
            f:protectedData:
              .: {}
              f:count: {}
              f:resources: {}
          f:observedGeneration: {}
      manager: crossplane
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:49Z"
    name: payments
    namespace: team-a
    uid: bfc87d9b-2cb2-4cce-8df2-e04d41e824c7
  spec:
    compositeDeletePolicy: Background
    compositionRef:
      name: team
    compositionRevisionRef:
      name: team-63bdaf3
    resourceRef:
      apiVersion: platform.example.org/v1
      kind: XTeam
      name: payments-zm9r5
    resources:
      db:
        apiVersion: s3.aws.upbound.io/v1beta1
        kind: Bucket
        metadata:
          labels:
            example.org/test: team-a
          name: payments-db
        spec:
          deletionPolicy: Orphan
          forProvider:
            autoGeneratePassword: true
            passwordSecretRef:
              key: password
              name: payments-password
              namespace: crossplane-system
          writeConnectionSecretToRef:
            name: payments-connection
            namespace: crossplane-system
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 3
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 3
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      observedGeneration: 3
      reason: ResourcesHealthy
      status: "True"
      type: Healthy
    crosswatch:
      protectedData:
        count: 1
        resources:
        - Bucket/payments-db
    observedGeneration: 3
/registry/platform.example.org/xteams/payments-zm9r5:
  apiVersion: platform.example.org/v1
  kind: XTeam
  metadata:
    creationTimestamp: "2027-01-09T16:38:48Z"
    finalizers:
    - composite.apiextensions.crossplane.io
    generation: 3
    labels:
      crossplane.io/claim-name: payments
      crossplane.io/claim-namespace: team-a
      crossplane.io/composite: payments-zm9r5
    managedFields:
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            f:crossplane.io/claim-name: {}
            f:crossplane.io/claim-namespace: {}
        f:spec:
          f:claimRef:
            f:apiVersion: {}
            f:kind: {}
            f:name: {}
            f:namespace: {}
          f:compositionRef:
            f:name: {}
          f:resources: {}
      manager: apiextensions.crossplane.io/claim
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:resourceRefs: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:conditions:
            k:{"type":"Healthy"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Ready"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Responsive"}:
              .: {}
              f:lastTransitionTime: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Synced"}:
              .: {}
              f:lastTransitionTime: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
          f:crosswatch:
            f:protectedData:
              f:count: {}
              f:resources: {}
          f:observedGeneration: {}
      manager: apiextensions.crossplane.io/composite
      operation: Apply
      subresource: status
      time: "2027-01-09T16:38:49Z"
    - apiVersion: platform.example.org/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:finalizers:
            .: {}
            v:"composite.apiextensions.crossplane.io": {}
          f:labels:
            f:crossplane.io/composite: {}
        f:spec:
          f:compositionRef:
            .: {}
            f:name: {}
          f:compositionRevisionRef:
            .: {}
            f:name: {}
      manager: crossplane
      operation: Update
      time: "2027-01-09T16:38:48Z"
    name: payments-zm9r5
    uid: d72f3fe4-31e2-4f50-b387-5dd106eb8ef4
  spec:
    claimRef:
      apiVersion: platform.example.org/v1
      kind: Team
      name: payments
      namespace: team-a
    compositionRef:
      name: team
    compositionRevisionRef:
      name: team-63bdaf3
    compositionUpdatePolicy: Automatic
    resourceRefs:
    - apiVersion: s3.aws.upbound.io/v1beta1
      kind: Bucket
      name: payments-db
    resources:
      db:
        apiVersion: s3.aws.upbound.io/v1beta1
        kind: Bucket
        metadata:
          labels:
            example.org/test: team-a
          name: payments-db
        spec:
          deletionPolicy: Orphan
          forProvider:
            autoGeneratePassword: true
            passwordSecretRef:
              key: password
              name: payments-password
              namespace: crossplane-system
          writeConnectionSecretToRef:
            name: payments-connection
            namespace: crossplane-system
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      observedGeneration: 3
      reason: ResourcesHealthy
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 3
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      reason: WatchCircuitClosed
      status: "True"
      type: Responsive
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 3
      reason: ReconcileSuccess
      status: "True"
      type: Synced
    crosswatch:
      protectedData:
        count: 1
        resources:
        - Bucket/payments-db
    observedGeneration: 3
/registry/s3.aws.m.upbound.io/buckets/team-a/background-db:
  apiVersion: s3.aws.m.upbound.io/v1beta1
  kind: Bucket
  metadata:
    annotations:
      crossplane.io/composition-resource-name: db
      crossplane.io/external-create-pending: "2027-01-09T16:38:48.67849048Z"
      crossplane.io/external-create-succeeded: "2027-01-09T16:38:48.706457453Z"
      crossplane.io/external-name: background-db
    creationTimestamp: "2027-01-09T16:38:48Z"
    finalizers:
    - finalizer.managedresource.crossplane.io
    generation: 2
    labels:
      crossplane.io/composite: background
    managedFields:
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
            f:crossplane.io/external-name: {}
          f:labels:
            f:crossplane.io/composite: {}
          f:ownerReferences:
            k:{"uid":"53b1d6ef-f3dc-4055-ab0c-b01020abd7f8"}: {}
        f:spec:
          f:forProvider:
            f:passwordSecretRef:
              .: {}
              f:key: {}
              f:name: {}
          f:managementPolicies: {}
          f:writeConnectionSecretToRef:
            f:name: {}
      manager: apiextensions.crossplane.io/composed/71103a5fa80aaaaa19b6596a23d72e60b9606ec4bd70a70653528cd30efe3fed
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/external-create-pending: {}
            f:crossplane.io/external-create-succeeded: {}
          f:finalizers:
            .: {}
            v:"finalizer.managedresource.crossplane.io": {}
        f:spec:
          f:forProvider:
            f:region: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:49Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          .: {}
          f:atProvider:
            .: {}
            f:path: {}
            f:providerVersion: {}
            f:region: {}
          f:conditions: {}
      manager: format2.test
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:49Z"
    name: background-db
    namespace: team-a
    ownerReferences:
    - apiVersion: platform.example.org/v1
      blockOwnerDeletion: true
      controller: true
      kind: App
      name: background
      uid: 53b1d6ef-f3dc-4055-ab0c-b01020abd7f8
    uid: 615d2b87-cfcc-46f5-8242-2e14305b31ef
  spec:
    forProvider:
      passwordSecretRef:
        key: password
        name: background-password
      region: north
    managementPolicies:
    - Observe
    - Create
    - Update
    - LateInitialize
    providerConfigRef:
      kind: ClusterProviderConfig
      name: default
    writeConnectionSecretToRef:
      name: background-connection
  status:
    atProvider:
      path: /tmp/TestRecord635244690/001/account-default/background-db
      providerVersion: ""
      region: north
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 2
      reason: ReconcileSuccess
      status: "True"
      type: Synced
/registry/s3.aws.m.upbound.io/buckets/team-a/double-db:
  apiVersion: s3.aws.m.upbound.io/v1beta1
  kind: Bucket
  metadata:
    annotations:
      crossplane.io/composition-resource-name: db
      crossplane.io/external-create-pending: "2027-01-09T16:38:48.480006197Z"
      crossplane.io/external-create-succeeded: "2027-01-09T16:38:48.49816948Z"
      crossplane.io/external-name: double-db
    creationTimestamp: "2027-01-09T16:38:48Z"
    finalizers:
    - finalizer.managedresource.crossplane.io
    generation: 2
    labels:
      crossplane.io/composite: double
    managedFields:
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
            f:crossplane.io/external-name: {}
          f:labels:
            f:crossplane.io/composite: {}
          f:ownerReferences:
            k:{"uid":"0c607b7d-4ece-4364-b793-ae2575eb005d"}: {}
        f:spec:
          f:forProvider:
            f:passwordSecretRef:
              .: {}
              f:key: {}
              f:name: {}
          f:managementPolicies: {}
      manager: apiextensions.crossplane.io/composed/32a02cc53fc791e0021c5d4989eda782c7cc88ac89da30daa43b2ed4300c9010
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/external-create-pending: {}
            f:crossplane.io/external-create-succeeded: {}
          f:finalizers:
            .: {}
            v:"finalizer.managedresource.crossplane.io": {}
        f:spec:
          f:forProvider:
            f:region: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:49Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          .: {}
          f:atProvider:
            .: {}
            f:path: {}
            f:providerVersion: {}
            f:region: {}
          f:conditions: {}
      manager: format2.test
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:49Z"
    name: double-db
    namespace: team-a
    ownerReferences:
    - apiVersion: platform.example.org/v1
      blockOwnerDeletion: true
      controller: true
      kind: App
      name: double
      uid: 0c607b7d-4ece-4364-b793-ae2575eb005d
    uid: 6f972f75-b69d-4af8-b34b-40c909ac4d7d
  spec:
    forProvider:
      passwordSecretRef:
        key: password
        name: double-password
      region: north
    managementPolicies:
    - Observe
    - Create
    - Update
    - LateInitialize
    providerConfigRef:
      kind: ClusterProviderConfig
      name: default
  status:
    atProvider:
      path: /tmp/TestRecord635244690/001/account-default/double-db
      providerVersion: ""
      region: north
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 2
      reason: ReconcileSuccess
      status: "True"
      type: Synced
/registry/s3.aws.m.upbound.io/buckets/team-a/double-other:
  apiVersion: s3.aws.m.upbound.io/v1beta1
  kind: Bucket
  metadata:
    annotations:
      crossplane.io/composition-resource-name: other
      crossplane.io/external-create-pending: "2027-01-09T16:38:50.271765751Z"
      crossplane.io/external-create-succeeded: "2027-01-09T16:38:50.321240601Z"
      crossplane.io/external-name: double-other
    creationTimestamp: "2027-01-09T16:38:50Z"
    finalizers:
    - finalizer.managedresource.crossplane.io
    generation: 2
    labels:
      crossplane.io/composite: double
    managedFields:
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
            f:crossplane.io/external-name: {}
          f:labels:
            f:crossplane.io/composite: {}
          f:ownerReferences:
            k:{"uid":"0c607b7d-4ece-4364-b793-ae2575eb005d"}: {}
        f:spec:
          f:forProvider:
            f:passwordSecretRef:
              .: {}
              f:key: {}
              f:name: {}
          f:managementPolicies: {}
      manager: apiextensions.crossplane.io/composed/32a02cc53fc791e0021c5d4989eda782c7cc88ac89da30daa43b2ed4300c9010
      operation: Apply
      time: "2027-01-09T16:38:50Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/external-create-pending: {}
            f:crossplane.io/external-create-succeeded: {}
          f:finalizers:
            .: {}
            v:"finalizer.managedresource.crossplane.io": {}
        f:spec:
          f:forProvider:
            f:region: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:50Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          .: {}
          f:atProvider:
            .: {}
            f:path: {}
            f:providerVersion: {}
            f:region: {}
          f:conditions: {}
      manager: format2.test
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:50Z"
    name: double-other
    namespace: team-a
    ownerReferences:
    - apiVersion: platform.example.org/v1
      blockOwnerDeletion: true
      controller: true
      kind: App
      name: double
      uid: 0c607b7d-4ece-4364-b793-ae2575eb005d
    uid: f0f415dd-3cb4-4dc2-8cd6-96e006b32deb
  spec:
    forProvider:
      passwordSecretRef:
        key: password
        name: double-password
      region: north
    managementPolicies:
    - Observe
    - Create
    - Update
    - LateInitialize
    providerConfigRef:
      kind: ClusterProviderConfig
      name: default
  status:
    atProvider:
      path: /tmp/TestRecord635244690/001/account-default/double-other
      providerVersion: ""
      region: north
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:50Z"
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:50Z"
      observedGeneration: 2
      reason: ReconcileSuccess
      status: "True"
      type: Synced
/registry/s3.aws.m.upbound.io/buckets/team-a/first-db:
  apiVersion: s3.aws.m.upbound.io/v1beta1
  kind: Bucket
  metadata:
    annotations:
      crossplane.io/composition-resource-name: db
      crossplane.io/external-create-pending: "2027-01-09T16:38:48.065878697Z"
      crossplane.io/external-create-succeeded: "2027-01-09T16:38:48.098251841Z"
      crossplane.io/external-name: shared
    creationTimestamp: "2027-01-09T16:38:47Z"
    finalizers:
    - finalizer.managedresource.crossplane.io
    generation: 2
    labels:
      crossplane.io/composite: first
      crosswatch.io/kept-for: a0a3a3e7-5423-4122-810d-4ff18bad53dc
    managedFields:
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
            f:crossplane.io/external-name: {}
          f:labels:
            f:crossplane.io/composite: {}
          f:ownerReferences:
            k:{"uid":"b3fd1d76-782c-4a7b-ba3b-9f67baab5f99"}: {}
        f:spec:
          f:forProvider: {}
      manager: apiextensions.crossplane.io/composed/8d8338de8b51f8f938947039815a2917e6d50e46d06799435c8d7196d64267d5
      operation: Apply
      time: "2027-01-09T16:38:47Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/external-create-pending: {}
            f:crossplane.io/external-create-succeeded: {}
          f:finalizers:
            .: {}
            v:"finalizer.managedresource.crossplane.io": {}
        f:spec:
          f:forProvider:
            f:region: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:48Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          .: {}
          f:atProvider:
            .: {}
            f:path: {}
            f:providerVersion: {}
            f:region: {}
          f:conditions: {}
      manager: format2.test
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:49Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            f:crosswatch.io/kept-for: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:53Z"
    name: first-db
    namespace: team-a
    ownerReferences:
    - apiVersion: platform.example.org/v1
      blockOwnerDeletion: true
      controller: true
      kind: App
      name: first
      uid: b3fd1d76-782c-4a7b-ba3b-9f67baab5f99
    uid: a0a3a3e7-5423-4122-810d-4ff18bad53dc
  spec:
    forProvider:
      region: north
    managementPolicies:
    - '*'
    providerConfigRef:
      kind: ClusterProviderConfig
      name: default
  status:
    atProvider:
      path: /tmp/TestRecord635244690/001/account-default/shared
      providerVersion: ""
      region: north
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 2
      reason: ReconcileSuccess
      status: "True"
      type: Synced
/registry/s3.aws.m.upbound.io/buckets/team-a/foreground-db:
  apiVersion: s3.aws.m.upbound.io/v1beta1
  kind: Bucket
  metadata:
    annotations:
      crossplane.io/composition-resource-name: db
      crossplane.io/external-create-pending: "2027-01-09T16:38:48.958720014Z"
      crossplane.io/external-create-succeeded: "2027-01-09T16:38:48.974108842Z"
      crossplane.io/external-name: foreground-db
    creationTimestamp: "2027-01-09T16:38:48Z"
    finalizers:
    - finalizer.managedresource.crossplane.io
    generation: 2
    labels:
      crossplane.io/composite: foreground
    managedFields:
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
            f:crossplane.io/external-name: {}
          f:labels:
            f:crossplane.io/composite: {}
          f:ownerReferences:
            k:{"uid":"5c184ba5-fc2b-4172-814c-392dd55306b3"}: {}
        f:spec:
          f:forProvider:
            f:passwordSecretRef:
              .: {}
              f:key: {}
              f:name: {}
          f:managementPolicies: {}
          f:writeConnectionSecretToRef:
            f:name: {}
      manager: apiextensions.crossplane.io/composed/b3ff7eaf5521cec51537c552c32a6018bd6f4ceb6a5368a3d4b1c6ceb5424534
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/external-create-pending: {}
            f:crossplane.io/external-create-succeeded: {}
          f:finalizers:
            .: {}
            v:"finalizer.managedresource.crossplane.io": {}
        f:spec:
          f:forProvider:
            f:region: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:49Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          .: {}
          f:atProvider:
            .: {}
            f:path: {}
            f:providerVersion: {}
            f:region: {}
          f:conditions: {}
      manager: format2.test
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:49Z"
    name: foreground-db
    namespace: team-a
    ownerReferences:
    - apiVersion: platform.example.org/v1
      blockOwnerDeletion: true
      controller: true
      kind: App
      name: foreground
      uid: 5c184ba5-fc2b-4172-814c-392dd55306b3
    uid: 5f7bf883-f87b-4e00-b85e-20d2689f9aaa
  spec:
    forProvider:
      passwordSecretRef:
        key: password
        name: foreground-password
      region: north
    managementPolicies:
    - Observe
    - Create
    - Update
    - LateInitialize
    providerConfigRef:
      kind: ClusterProviderConfig
      name: default
    writeConnectionSecretToRef:
      name: foreground-connection
  status:
    atProvider:
      path: /tmp/TestRecord635244690/001/account-default/foreground-db
      providerVersion: ""
      region: north
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 2
      reason: ReconcileSuccess
      status: "True"
      type: Synced
/registry/s3.aws.m.upbound.io/buckets/team-a/pruned-db:
  apiVersion: s3.aws.m.upbound.io/v1beta1
  kind: Bucket
  metadata:
    annotations:
      crossplane.io/composition-resource-name: db
      crossplane.io/external-create-pending: "2027-01-09T16:38:48.878735561Z"
      crossplane.io/external-create-succeeded: "2027-01-09T16:38:48.888166582Z"
      crossplane.io/external-name: pruned-db
    creationTimestamp: "2027-01-09T16:38:48Z"
    finalizers:
    - finalizer.managedresource.crossplane.io
    generation: 2
    labels:
      crossplane.io/composite: pruned
    managedFields:
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
            f:crossplane.io/external-name: {}
          f:labels:
            f:crossplane.io/composite: {}
          f:ownerReferences:
            k:{"uid":"fda1c902-2108-425a-bef6-491a0c4ae92f"}: {}
        f:spec:
          f:forProvider:
            f:passwordSecretRef:
              .: {}
              f:key: {}
              f:name: {}
          f:managementPolicies: {}
      manager: apiextensions.crossplane.io/composed/66cdbe072d84594d2996cdcb09097c50dee3fee430cf02bbd3db1882208b24f6
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/external-create-pending: {}
            f:crossplane.io/external-create-succeeded: {}
          f:finalizers:
            .: {}
            v:"finalizer.managedresource.crossplane.io": {}
        f:spec:
          f:forProvider:
            f:region: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:49Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          .: {}
          f:atProvider:
            .: {}
            f:path: {}
            f:providerVersion: {}
            f:region: {}
          f:conditions: {}
      manager: format2.test
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:49Z"
    name: pruned-db
    namespace: team-a
    ownerReferences:
    - apiVersion: platform.example.org/v1
      blockOwnerDeletion: true
      controller: true
      kind: App
      name: pruned
      uid: fda1c902-2108-425a-bef6-491a0c4ae92f
    uid: a0333913-748e-4bf0-ba24-50977b60342b
  spec:
    forProvider:
      passwordSecretRef:
        key: password
        name: pruned-password
      region: north
    managementPolicies:
    - Observe
    - Create
    - Update
    - LateInitialize
    providerConfigRef:
      kind: ClusterProviderConfig
      name: default
  status:
    atProvider:
      path: /tmp/TestRecord635244690/001/account-default/pruned-db
      providerVersion: ""
      region: north
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 2
      reason: ReconcileSuccess
      status: "True"
      type: Synced
/registry/s3.aws.m.upbound.io/buckets/team-a/recreated-db:
  apiVersion: s3.aws.m.upbound.io/v1beta1
  kind: Bucket
  metadata:
    annotations:
      crossplane.io/composition-resource-name: db
      crossplane.io/external-name: recreated-db
    creationTimestamp: "2027-01-09T16:38:52Z"
    finalizers:
    - finalizer.managedresource.crossplane.io
    generation: 2
    labels:
      crossplane.io/composite: recreated
    managedFields:
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
            f:crossplane.io/external-name: {}
          f:labels:
            f:crossplane.io/composite: {}
          f:ownerReferences:
            k:{"uid":"47fa630c-2d60-4085-b296-ba1f13e2444a"}: {}
        f:spec:
          f:forProvider:
            f:autoGeneratePassword: {}
            f:passwordSecretRef:
              .: {}
              f:key: {}
              f:name: {}
          f:managementPolicies: {}
      manager: apiextensions.crossplane.io/composed/2aedf0cbbaa0fbae987ffb83081d2edd67c8f354c2c955b62b326a69fc406b5a
      operation: Apply
      time: "2027-01-09T16:38:52Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:finalizers:
            .: {}
            v:"finalizer.managedresource.crossplane.io": {}
        f:spec:
          f:forProvider:
            f:region: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:52Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          .: {}
          f:atProvider:
            .: {}
            f:path: {}
            f:providerVersion: {}
            f:region: {}
          f:conditions: {}
      manager: format2.test
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:52Z"
    name: recreated-db
    namespace: team-a
    ownerReferences:
    - apiVersion: platform.example.org/v1
      blockOwnerDeletion: true
      controller: true
      kind: App
      name: recreated
      uid: 47fa630c-2d60-4085-b296-ba1f13e2444a
    uid: 25319cc2-5cb8-4e49-8dc1-3d1b62735222
  spec:
    forProvider:
      autoGeneratePassword: true
      passwordSecretRef:
        key: password
        name: recreated-password
      region: north
    managementPolicies:
    - Observe
    - Create
    - Update
    - LateInitialize
    providerConfigRef:
      kind: ClusterProviderConfig
      name: default
  status:
    atProvider:
      path: /tmp/TestRecord635244690/001/account-default/recreated-db
      providerVersion: ""
      region: north
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:52Z"
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:52Z"
      observedGeneration: 2
      reason: ReconcileSuccess
      status: "True"
      type: Synced
/registry/s3.aws.m.upbound.io/buckets/team-a/second-db:
  apiVersion: s3.aws.m.upbound.io/v1beta1
  kind: Bucket
  metadata:
    annotations:
      crossplane.io/composition-resource-name: db
      crossplane.io/external-create-pending: "2027-01-09T16:38:48.24497856Z"
      crossplane.io/external-create-succeeded: "2027-01-09T16:38:48.292624104Z"
      crossplane.io/external-name: shared
    creationTimestamp: "2027-01-09T16:38:48Z"
    finalizers:
    - finalizer.managedresource.crossplane.io
    generation: 2
    labels:
      crossplane.io/composite: second
      crosswatch.io/kept-for: 6364d112-d927-4d9e-b2ed-67478338b0a2
    managedFields:
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
            f:crossplane.io/external-name: {}
          f:labels:
            f:crossplane.io/composite: {}
          f:ownerReferences:
            k:{"uid":"391e7491-b584-4333-b32c-114f66164c42"}: {}
        f:spec:
          f:forProvider: {}
      manager: apiextensions.crossplane.io/composed/8fd6b49e8d07df93ca5c6ae45d3dfec910c5403fa215465a3ce4fa9b7fbda246
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            f:crosswatch.io/kept-for: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:53Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/external-create-pending: {}
            f:crossplane.io/external-create-succeeded: {}
            f:crossplane.io/external-name: {}
          f:finalizers:
            .: {}
            v:"finalizer.managedresource.crossplane.io": {}
        f:spec:
          f:forProvider:
            f:region: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:53Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          .: {}
          f:atProvider:
            .: {}
            f:path: {}
            f:providerVersion: {}
            f:region: {}
          f:conditions: {}
      manager: format2.test
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:53Z"
    name: second-db
    namespace: team-a
    ownerReferences:
    - apiVersion: platform.example.org/v1
      blockOwnerDeletion: true
      controller: true
      kind: App
      name: second
      uid: 391e7491-b584-4333-b32c-114f66164c42
    uid: 6364d112-d927-4d9e-b2ed-67478338b0a2
  spec:
    forProvider:
      region: north
    managementPolicies:
    - '*'
    providerConfigRef:
      kind: ClusterProviderConfig
      name: default
  status:
    atProvider:
      path: /tmp/TestRecord635244690/001/account-default/shared
      providerVersion: ""
      region: north
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 2
      reason: ReconcileSuccess
      status: "True"
      type: Synced
/registry/s3.aws.m.upbound.io/buckets/team-a/single-db:
  apiVersion: s3.aws.m.upbound.io/v1beta1
  kind: Bucket
  metadata:
    annotations:
      crossplane.io/composition-resource-name: db
      crossplane.io/external-create-pending: "2027-01-09T16:38:48.819396779Z"
      crossplane.io/external-create-succeeded: "2027-01-09T16:38:48.831702634Z"
      crossplane.io/external-name: single-db
    creationTimestamp: "2027-01-09T16:38:48Z"
    finalizers:
    - finalizer.managedresource.crossplane.io
    generation: 2
    labels:
      crossplane.io/composite: single
    managedFields:
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
            f:crossplane.io/external-name: {}
          f:labels:
            f:crossplane.io/composite: {}
          f:ownerReferences:
            k:{"uid":"70c0011b-9a7d-46ba-aeaf-b85df0fcbb45"}: {}
        f:spec:
          f:forProvider:
            f:passwordSecretRef:
              .: {}
              f:key: {}
              f:name: {}
          f:managementPolicies: {}
          f:writeConnectionSecretToRef:
            f:name: {}
      manager: apiextensions.crossplane.io/composed/6c1a6432d7734d099f1e28effc4b66507f11e1ed650adc90d9f9ed292e57d381
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/external-create-pending: {}
            f:crossplane.io/external-create-succeeded: {}
          f:finalizers:
            .: {}
            v:"finalizer.managedresource.crossplane.io": {}
        f:spec:
          f:forProvider:
            f:region: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:49Z"
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          .: {}
          f:atProvider:
            .: {}
            f:path: {}
            f:providerVersion: {}
            f:region: {}
          f:conditions: {}
      manager: format2.test
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:49Z"
    name: single-db
    namespace: team-a
    ownerReferences:
    - apiVersion: platform.example.org/v1
      blockOwnerDeletion: true
      controller: true
      kind: App
      name: single
      uid: 70c0011b-9a7d-46ba-aeaf-b85df0fcbb45
    uid: 6b1707eb-da4d-4891-a15f-d5c289b186e2
  spec:
    forProvider:
      passwordSecretRef:
        key: password
        name: single-password
      region: north
    managementPolicies:
    - Observe
    - Create
    - Update
    - LateInitialize
    providerConfigRef:
      kind: ClusterProviderConfig
      name: default
    writeConnectionSecretToRef:
      name: single-connection
  status:
    atProvider:
      path: /tmp/TestRecord635244690/001/account-default/single-db
      providerVersion: ""
      region: north
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:48Z"
      observedGeneration: 2
      reason: ReconcileSuccess
      status: "True"
      type: Synced
/registry/s3.aws.upbound.io/buckets/payments-db:
  apiVersion: s3.aws.upbound.io/v1beta1
  kind: Bucket
  metadata:
    annotations:
      crossplane.io/composition-resource-name: db
      crossplane.io/external-create-pending: "2027-01-09T16:38:49.188833909Z"
      crossplane.io/external-create-succeeded: "2027-01-09T16:38:49.200735737Z"
      crossplane.io/external-name: payments-db
    creationTimestamp: "2027-01-09T16:38:48Z"
    finalizers:
    - finalizer.managedresource.crossplane.io
    generation: 2
    labels:
      crossplane.io/claim-name: payments
      crossplane.io/claim-namespace: team-a
      crossplane.io/composite: payments-zm9r5
      example.org/test: team-a
    managedFields:
    - apiVersion: s3.aws.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
          f:labels:
            f:crossplane.io/claim-name: {}
            f:crossplane.io/claim-namespace: {}
            f:crossplane.io/composite: {}
            f:example.org/test: {}
          f:ownerReferences:
            k:{"uid":"d72f3fe4-31e2-4f50-b387-5dd106eb8ef4"}: {}
        f:spec:
          f:deletionPolicy: {}
          f:forProvider:
            f:autoGeneratePassword: {}
            f:passwordSecretRef:
              .: {}
              f:key: {}
              f:name: {}
              f:namespace: {}
          f:writeConnectionSecretToRef:
            f:name: {}
            f:namespace: {}
      manager: apiextensions.crossplane.io/composed/74bb3601d07146647ae868ea06390310dddc56e155053d90de43ecc9a749e1a2
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: s3.aws.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crossplane.io/external-create-pending: {}
            f:crossplane.io/external-create-succeeded: {}
            f:crossplane.io/external-name: {}
          f:finalizers:
            .: {}
            v:"finalizer.managedresource.crossplane.io": {}
        f:spec:
          f:forProvider:
            f:region: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:49Z"
    - apiVersion: s3.aws.upbound.io/v1beta1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          .: {}
          f:atProvider:
            .: {}
            f:path: {}
            f:providerVersion: {}
            f:region: {}
          f:conditions: {}
      manager: format2.test
      operation: Update
      subresource: status
      time: "2027-01-09T16:38:49Z"
    name: payments-db
    ownerReferences:
    - apiVersion: platform.example.org/v1
      blockOwnerDeletion: true
      controller: true
      kind: XTeam
      name: payments-zm9r5
      uid: d72f3fe4-31e2-4f50-b387-5dd106eb8ef4
    uid: 3b4fdc58-d0d3-4ef3-bd78-889d02a20bf5
  spec:
    deletionPolicy: Orphan
    forProvider:
      autoGeneratePassword: true
      passwordSecretRef:
        key: password
        name: payments-password
        namespace: crossplane-system
      region: north
    managementPolicies:
    - '*'
    providerConfigRef:
      name: default
    writeConnectionSecretToRef:
      name: payments-connection
      namespace: crossplane-system
  status:
    atProvider:
      path: /tmp/TestRecord635244690/001/account-default/payments-db
      providerVersion: ""
      region: north
    conditions:
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      reason: Available
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T16:38:49Z"
      observedGeneration: 2
      reason: ReconcileSuccess
      status: "True"
      type: Synced
/registry/secrets/crossplane-system/payments-connection:
  apiVersion: v1
  data:
    endpoint: L3RtcC9UZXN0UmVjb3JkNjM1MjQ0NjkwLzAwMS9hY2NvdW50LWRlZmF1bHQvcGF5bWVudHMtZGI=
    password: WEs2U0dHNE9aRVVDRlJCNFJMNUhNQ040TUg=
  kind: Secret
  metadata:
    annotations:
      kept-for.crosswatch.io/3b4fdc58-d0d3-4ef3-bd78-889d02a20bf5: ebc2f7ddd5c55220
    creationTimestamp: "2027-01-09T16:38:49Z"
    labels:
      crossplane.io/claim-namespace: team-a
      crosswatch.io/kept-for: 3b4fdc58-d0d3-4ef3-bd78-889d02a20bf5
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:kept-for.crosswatch.io/3b4fdc58-d0d3-4ef3-bd78-889d02a20bf5: {}
          f:labels:
            .: {}
            f:crossplane.io/claim-namespace: {}
            f:crosswatch.io/kept-for: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:49Z"
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          .: {}
          f:endpoint: {}
          f:password: {}
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"3b4fdc58-d0d3-4ef3-bd78-889d02a20bf5"}: {}
        f:type: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:49Z"
    name: payments-connection
    namespace: crossplane-system
    ownerReferences:
    - apiVersion: s3.aws.upbound.io/v1beta1
      blockOwnerDeletion: true
      controller: true
      kind: Bucket
      name: payments-db
      uid: 3b4fdc58-d0d3-4ef3-bd78-889d02a20bf5
    uid: 8ddb656e-5687-4990-8b25-ff15ccdbbf50
  type: connection.crossplane.io/v1alpha1
/registry/secrets/crossplane-system/payments-password:
  apiVersion: v1
  data:
    password: WEs2U0dHNE9aRVVDRlJCNFJMNUhNQ040TUg=
  kind: Secret
  metadata:
    annotations:
      kept-for.crosswatch.io/3b4fdc58-d0d3-4ef3-bd78-889d02a20bf5: ebc2f7ddd5c55220
    creationTimestamp: "2027-01-09T16:38:49Z"
    labels:
      crossplane.io/claim-namespace: team-a
      crosswatch.io/kept-for: 3b4fdc58-d0d3-4ef3-bd78-889d02a20bf5
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:kept-for.crosswatch.io/3b4fdc58-d0d3-4ef3-bd78-889d02a20bf5: {}
          f:labels:
            .: {}
            f:crossplane.io/claim-namespace: {}
            f:crosswatch.io/kept-for: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:49Z"
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          .: {}
          f:password: {}
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"3b4fdc58-d0d3-4ef3-bd78-889d02a20bf5"}: {}
        f:type: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:49Z"
    name: payments-password
    namespace: crossplane-system
    ownerReferences:
    - apiVersion: s3.aws.upbound.io/v1beta1
      kind: Bucket
      name: payments-db
      uid: 3b4fdc58-d0d3-4ef3-bd78-889d02a20bf5
    uid: c52a402a-d5e0-4c5e-a5b9-aa3379d38f61
  type: Opaque
/registry/secrets/team-a/background-connection:
  apiVersion: v1
  data:
    endpoint: L3RtcC9UZXN0UmVjb3JkNjM1MjQ0NjkwLzAwMS9hY2NvdW50LWRlZmF1bHQvYmFja2dyb3VuZC1kYg==
    password: M0MzUlg0SE5OR1pPTjNPSUpPN0JMMkNCSDY=
  kind: Secret
  metadata:
    annotations:
      kept-for.crosswatch.io/615d2b87-cfcc-46f5-8242-2e14305b31ef: 732a41c42932d367
    creationTimestamp: "2027-01-09T16:38:48Z"
    labels:
      crosswatch.io/kept-for: 615d2b87-cfcc-46f5-8242-2e14305b31ef
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          .: {}
          f:endpoint: {}
          f:password: {}
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"615d2b87-cfcc-46f5-8242-2e14305b31ef"}: {}
        f:type: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:48Z"
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:kept-for.crosswatch.io/615d2b87-cfcc-46f5-8242-2e14305b31ef: {}
          f:labels:
            .: {}
            f:crosswatch.io/kept-for: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:49Z"
    name: background-connection
    namespace: team-a
    ownerReferences:
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      blockOwnerDeletion: true
      controller: true
      kind: Bucket
      name: background-db
      uid: 615d2b87-cfcc-46f5-8242-2e14305b31ef
    uid: 408bc6a8-6fa3-4ea6-a0e7-77e7da509cb4
  type: connection.crossplane.io/v1alpha1
/registry/secrets/team-a/background-password:
  apiVersion: v1
  data:
    password: M0MzUlg0SE5OR1pPTjNPSUpPN0JMMkNCSDY=
  kind: Secret
  metadata:
    annotations:
      crossplane.io/composition-resource-name: password
      kept-for.crosswatch.io/615d2b87-cfcc-46f5-8242-2e14305b31ef: 732a41c42932d367
    creationTimestamp: "2027-01-09T16:38:48Z"
    labels:
      crossplane.io/composite: background
      crosswatch.io/kept-for: 615d2b87-cfcc-46f5-8242-2e14305b31ef
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          f:password: {}
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
          f:labels:
            f:crossplane.io/composite: {}
          f:ownerReferences:
            k:{"uid":"53b1d6ef-f3dc-4055-ab0c-b01020abd7f8"}: {}
      manager: apiextensions.crossplane.io/composed/71103a5fa80aaaaa19b6596a23d72e60b9606ec4bd70a70653528cd30efe3fed
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:kept-for.crosswatch.io/615d2b87-cfcc-46f5-8242-2e14305b31ef: {}
          f:labels:
            f:crosswatch.io/kept-for: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:49Z"
    name: background-password
    namespace: team-a
    ownerReferences:
    - apiVersion: platform.example.org/v1
      blockOwnerDeletion: true
      controller: true
      kind: App
      name: background
      uid: 53b1d6ef-f3dc-4055-ab0c-b01020abd7f8
    uid: 6fcb6977-7f25-48ab-a5b6-6871b7f7c17d
  type: Opaque
/registry/secrets/team-a/double-password:
  apiVersion: v1
  data:
    password: WlpWRjRRRExWRlYzWVRUV1dCVEY3UE83UEg=
  kind: Secret
  metadata:
    annotations:
      crossplane.io/composition-resource-name: password
      kept-for.crosswatch.io/6f972f75-b69d-4af8-b34b-40c909ac4d7d: 303f836eecacec3d
      kept-for.crosswatch.io/f0f415dd-3cb4-4dc2-8cd6-96e006b32deb: e7ea6aca6db015b9
    creationTimestamp: "2027-01-09T16:38:48Z"
    labels:
      crossplane.io/composite: double
      crosswatch.io/kept-for: 6f972f75-b69d-4af8-b34b-40c909ac4d7d
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          f:password: {}
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
          f:labels:
            f:crossplane.io/composite: {}
          f:ownerReferences:
            k:{"uid":"0c607b7d-4ece-4364-b793-ae2575eb005d"}: {}
      manager: apiextensions.crossplane.io/composed/32a02cc53fc791e0021c5d4989eda782c7cc88ac89da30daa43b2ed4300c9010
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:kept-for.crosswatch.io/6f972f75-b69d-4af8-b34b-40c909ac4d7d: {}
            f:kept-for.crosswatch.io/f0f415dd-3cb4-4dc2-8cd6-96e006b32deb: {}
          f:labels:
            f:crosswatch.io/kept-for: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:50Z"
    name: double-password
    namespace: team-a
    ownerReferences:
    - apiVersion: platform.example.org/v1
      blockOwnerDeletion: true
      controller: true
      kind: App
      name: double
      uid: 0c607b7d-4ece-4364-b793-ae2575eb005d
    uid: 81cfe72d-9652-4790-b176-1098aef87fb1
  type: Opaque
/registry/secrets/team-a/foreground-connection:
  apiVersion: v1
  data:
    endpoint: L3RtcC9UZXN0UmVjb3JkNjM1MjQ0NjkwLzAwMS9hY2NvdW50LWRlZmF1bHQvZm9yZWdyb3VuZC1kYg==
    password: VFBJSTVMTEZPWVo3NktUMjVPQTYzRk5LQTY=
  kind: Secret
  metadata:
    annotations:
      kept-for.crosswatch.io/5f7bf883-f87b-4e00-b85e-20d2689f9aaa: ef5b4bb0558354e3
    creationTimestamp: "2027-01-09T16:38:48Z"
    labels:
      crosswatch.io/kept-for: 5f7bf883-f87b-4e00-b85e-20d2689f9aaa
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          .: {}
          f:endpoint: {}
          f:password: {}
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"5f7bf883-f87b-4e00-b85e-20d2689f9aaa"}: {}
        f:type: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:48Z"
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:kept-for.crosswatch.io/5f7bf883-f87b-4e00-b85e-20d2689f9aaa: {}
          f:labels:
            .: {}
            f:crosswatch.io/kept-for: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:49Z"
    name: foreground-connection
    namespace: team-a
    ownerReferences:
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      blockOwnerDeletion: true
      controller: true
      kind: Bucket
      name: foreground-db
      uid: 5f7bf883-f87b-4e00-b85e-20d2689f9aaa
    uid: 4b64e364-94a0-4ca9-9dc2-faae37a29e91
  type: connection.crossplane.io/v1alpha1
/registry/secrets/team-a/foreground-password:
  apiVersion: v1
  data:
    password: VFBJSTVMTEZPWVo3NktUMjVPQTYzRk5LQTY=
  kind: Secret
  metadata:
    annotations:
      crossplane.io/composition-resource-name: password
      kept-for.crosswatch.io/5f7bf883-f87b-4e00-b85e-20d2689f9aaa: ef5b4bb0558354e3
    creationTimestamp: "2027-01-09T16:38:48Z"
    labels:
      crossplane.io/composite: foreground
      crosswatch.io/kept-for: 5f7bf883-f87b-4e00-b85e-20d2689f9aaa
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          f:password: {}
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
          f:labels:
            f:crossplane.io/composite: {}
          f:ownerReferences:
            k:{"uid":"5c184ba5-fc2b-4172-814c-392dd55306b3"}: {}
      manager: apiextensions.crossplane.io/composed/b3ff7eaf5521cec51537c552c32a6018bd6f4ceb6a5368a3d4b1c6ceb5424534
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:kept-for.crosswatch.io/5f7bf883-f87b-4e00-b85e-20d2689f9aaa: {}
          f:labels:
            f:crosswatch.io/kept-for: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:49Z"
    name: foreground-password
    namespace: team-a
    ownerReferences:
    - apiVersion: platform.example.org/v1
      blockOwnerDeletion: true
      controller: true
      kind: App
      name: foreground
      uid: 5c184ba5-fc2b-4172-814c-392dd55306b3
    uid: 935eb00c-d45f-4c32-931b-271e7eb7bf5d
  type: Opaque
/registry/secrets/team-a/gone-connection:
  apiVersion: v1
  data:
    endpoint: L3RtcC9UZXN0UmVjb3JkNjM1MjQ0NjkwLzAwMS9hY2NvdW50LWRlZmF1bHQvZ29uZS1kYg==
    password: RUZFRjU0NUJGNUhBWjM3N0pKQ1BTUFJLU04=
  kind: Secret
  metadata:
    annotations:
      crosswatch.io/detached: 9b6d0db4-7d17-49eb-9a7d-83cd043b3a8f
      kept-for.crosswatch.io/9b6d0db4-7d17-49eb-9a7d-83cd043b3a8f: d3b87bd564b2351a
    creationTimestamp: "2027-01-09T16:38:49Z"
    labels:
      crosswatch.io/kept-for: 9b6d0db4-7d17-49eb-9a7d-83cd043b3a8f
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          .: {}
          f:endpoint: {}
          f:password: {}
        f:type: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:49Z"
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:crosswatch.io/detached: {}
            f:kept-for.crosswatch.io/9b6d0db4-7d17-49eb-9a7d-83cd043b3a8f: {}
          f:labels:
            .: {}
            f:crosswatch.io/kept-for: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:52Z"
    name: gone-connection
    namespace: team-a
    uid: 4a39d2ea-0408-4e8a-9c68-f2d2d076625f
  type: connection.crossplane.io/v1alpha1
/registry/secrets/team-a/gone-password:
  apiVersion: v1
  data:
    password: RUZFRjU0NUJGNUhBWjM3N0pKQ1BTUFJLU04=
  kind: Secret
  metadata:
    annotations:
      crossplane.io/composition-resource-name: password
      crosswatch.io/detached: 3bc221a9-16a5-4761-9836-122a9a0bed30
      kept-for.crosswatch.io/9b6d0db4-7d17-49eb-9a7d-83cd043b3a8f: d3b87bd564b2351a
    creationTimestamp: "2027-01-09T16:38:48Z"
    labels:
      crossplane.io/composite: gone
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          f:password: {}
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
          f:labels:
            f:crossplane.io/composite: {}
      manager: apiextensions.crossplane.io/composed/a338bb02e56be19cfa82eb44ac012f2b3b329e8458eddb755cfb3f3e3318ee50
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:crosswatch.io/detached: {}
            f:kept-for.crosswatch.io/9b6d0db4-7d17-49eb-9a7d-83cd043b3a8f: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:52Z"
    name: gone-password
    namespace: team-a
    uid: 67fe9d66-3129-4073-af07-e17412f2b275
  type: Opaque
/registry/secrets/team-a/pruned-password:
  apiVersion: v1
  data:
    password: RzZXSjJXRFhONUxZWjU1VkM1NVEzRVNLRVA=
  kind: Secret
  metadata:
    annotations:
      crossplane.io/composition-resource-name: password
      kept-for.crosswatch.io/6fc251a8-0f97-4086-9051-2450eda9c9ef: 6c7884027bbf73b7
      kept-for.crosswatch.io/a0333913-748e-4bf0-ba24-50977b60342b: cc5949f5db0b3042
    creationTimestamp: "2027-01-09T16:38:48Z"
    labels:
      crossplane.io/composite: pruned
      crosswatch.io/kept-for: a0333913-748e-4bf0-ba24-50977b60342b
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          f:password: {}
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
          f:labels:
            f:crossplane.io/composite: {}
          f:ownerReferences:
            k:{"uid":"fda1c902-2108-425a-bef6-491a0c4ae92f"}: {}
      manager: apiextensions.crossplane.io/composed/66cdbe072d84594d2996cdcb09097c50dee3fee430cf02bbd3db1882208b24f6
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:kept-for.crosswatch.io/6fc251a8-0f97-4086-9051-2450eda9c9ef: {}
            f:kept-for.crosswatch.io/a0333913-748e-4bf0-ba24-50977b60342b: {}
          f:labels:
            f:crosswatch.io/kept-for: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:50Z"
    name: pruned-password
    namespace: team-a
    ownerReferences:
    - apiVersion: platform.example.org/v1
      blockOwnerDeletion: true
      controller: true
      kind: App
      name: pruned
      uid: fda1c902-2108-425a-bef6-491a0c4ae92f
    uid: b6611ba4-9cce-4a6a-874c-d6eb1bf090fd
  type: Opaque
/registry/secrets/team-a/recreated-password:
  apiVersion: v1
  data:
    password: Mk9ZUkJaVUlIQjdEQkZZT1Q3RUtWSTZBQUU=
  kind: Secret
  metadata:
    annotations:
      crosswatch.io/detached: a69351bc-5d18-44c3-9a23-4c5886e4434c
      kept-for.crosswatch.io/25319cc2-5cb8-4e49-8dc1-3d1b62735222: 63f7a2a049c5c661
    creationTimestamp: "2027-01-09T16:38:49Z"
    labels:
      crosswatch.io/kept-for: 25319cc2-5cb8-4e49-8dc1-3d1b62735222
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          .: {}
          f:password: {}
        f:type: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:49Z"
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:crosswatch.io/detached: {}
            f:kept-for.crosswatch.io/25319cc2-5cb8-4e49-8dc1-3d1b62735222: {}
          f:labels:
            .: {}
            f:crosswatch.io/kept-for: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:53Z"
    name: recreated-password
    namespace: team-a
    uid: 70615485-a39b-4478-8d2f-6693047c6b52
  type: Opaque
/registry/secrets/team-a/single-connection:
  apiVersion: v1
  data:
    endpoint: L3RtcC9UZXN0UmVjb3JkNjM1MjQ0NjkwLzAwMS9hY2NvdW50LWRlZmF1bHQvc2luZ2xlLWRi
    password: NVAzQUpRSlVCUFpNWUU2QTNWUEhTUEE0NTM=
  kind: Secret
  metadata:
    annotations:
      kept-for.crosswatch.io/6b1707eb-da4d-4891-a15f-d5c289b186e2: c11d72a1a5fe884b
    creationTimestamp: "2027-01-09T16:38:48Z"
    labels:
      crosswatch.io/kept-for: 6b1707eb-da4d-4891-a15f-d5c289b186e2
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          .: {}
          f:endpoint: {}
          f:password: {}
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"6b1707eb-da4d-4891-a15f-d5c289b186e2"}: {}
        f:type: {}
      manager: format2.test
      operation: Update
      time: "2027-01-09T16:38:48Z"
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:kept-for.crosswatch.io/6b1707eb-da4d-4891-a15f-d5c289b186e2: {}
          f:labels:
            .: {}
            f:crosswatch.io/kept-for: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:49Z"
    name: single-connection
    namespace: team-a
    ownerReferences:
    - apiVersion: s3.aws.m.upbound.io/v1beta1
      blockOwnerDeletion: true
      controller: true
      kind: Bucket
      name: single-db
      uid: 6b1707eb-da4d-4891-a15f-d5c289b186e2
    uid: e73fbe27-8370-4e87-a2c8-60b34f6fc51d
  type: connection.crossplane.io/v1alpha1
/registry/secrets/team-a/single-password:
  apiVersion: v1
  data:
    password: NVAzQUpRSlVCUFpNWUU2QTNWUEhTUEE0NTM=
  kind: Secret
  metadata:
    annotations:
      crossplane.io/composition-resource-name: password
      kept-for.crosswatch.io/6b1707eb-da4d-4891-a15f-d5c289b186e2: c11d72a1a5fe884b
    creationTimestamp: "2027-01-09T16:38:48Z"
    labels:
      crossplane.io/composite: single
      crosswatch.io/kept-for: 6b1707eb-da4d-4891-a15f-d5c289b186e2
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          f:password: {}
        f:metadata:
          f:annotations:
            f:crossplane.io/composition-resource-name: {}
          f:labels:
            f:crossplane.io/composite: {}
          f:ownerReferences:
            k:{"uid":"70c0011b-9a7d-46ba-aeaf-b85df0fcbb45"}: {}
      manager: apiextensions.crossplane.io/composed/6c1a6432d7734d099f1e28effc4b66507f11e1ed650adc90d9f9ed292e57d381
      operation: Apply
      time: "2027-01-09T16:38:48Z"
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:kept-for.crosswatch.io/6b1707eb-da4d-4891-a15f-d5c289b186e2: {}
          f:labels:
            f:crosswatch.io/kept-for: {}
      manager: crosswatch
      operation: Update
      time: "2027-01-09T16:38:49Z"
    name: single-password
    namespace: team-a
    ownerReferences:
    - apiVersion: platform.example.org/v1
      blockOwnerDeletion: true
      controller: true
      kind: App
      name: single
      uid: 70c0011b-9a7d-46ba-aeaf-b85df0fcbb45
    uid: 8c3ea4e1-e6be-4b27-8b5f-c48fdfcbb4fe
  type: Opaque
/registry/secrets/team-a/token:
  apiVersion: v1
  data:
    password: UUtQVEVIS1Q2WU9ESzdHSkc0QkxYS0YyM08=
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-09T16:38:53Z"
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          f:password: {}
      manager: ops.crossplane.io/operation/50dc08c4-4d00-4d11-905b-ebd098d0533b
      operation: Apply
      time: "2027-01-09T16:38:53Z"
    name: token
    namespace: team-a
    uid: d91b1fc2-096a-41ce-8071-085daa56c580
  type: Opaque
/registry/validatingadmissionpolicies/crosswatch-in-use:
  apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicy
  metadata:
    creationTimestamp: "2027-01-09T16:38:46Z"
    generation: 1
    managedFields:
    - apiVersion: admissionregistration.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:failurePolicy: {}
          f:matchConstraints: {}
          f:paramKind: {}
          f:validations: {}
      manager: crosswatch
      operation: Apply
      time: "2027-01-09T16:38:46Z"
    name: crosswatch-in-use
    uid: 14a1fe22-e113-4760-a86b-747ca4d36de0
  spec:
    failurePolicy: Fail
    matchConstraints:
      matchPolicy: Equivalent
      namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: crossplane-system
      objectSelector: {}
      resourceRules:
      - apiGroups:
        - apiextensions.k8s.io
        apiVersions:
        - v1
        operations:
        - DELETE
        resources:
        - customresourcedefinitions
        scope: '*'
      - apiGroups:
        - ""
        apiVersions:
        - v1
        operations:
        - DELETE
        resourceNames:
        - crossplane-system
        resources:
        - namespaces
        scope: '*'
      - apiGroups:
        - ""
        apiVersions:
        - v1
        operations:
        - CREATE
        resources:
        - pods
        scope: '*'
    paramKind:
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
    validations:
    - expression: request.resource.resource == "pods" || request.resource.resource
        != "namespaces" && !oldObject.metadata.name.matches("^[^.]+\\.((apiextensions|ops|pkg|protection)\\.crossplane\\.io|crosswatch\\.io)$")
      message: 'Crosswatch''s CRDs and namespace cannot be deleted while XRDs or providers
        exist, because that would delete XRs and managed resources: apply the manifests
        again if the operator was deleted, and delete the XRDs and providers first
        if you want to uninstall it'
      reason: Forbidden
    - expression: '!(request.resource.resource == "pods") || !dyn(object).spec.containers.exists(c,
        ["core", "start"].all(word, word in c.?command.orValue([]) + c.?args.orValue([])))'
      message: 'Crossplane cannot start yet, because it would delete the resources
        that Crosswatch holds and skip its rollouts: run ''kubectl crosswatch migrate
        rollback'''
      reason: Forbidden
  status: {}
/registry/validatingadmissionpolicies/crosswatch-keep-namespace:
  apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicy
  metadata:
    creationTimestamp: "2027-01-09T16:38:46Z"
    generation: 1
    managedFields:
    - apiVersion: admissionregistration.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:failurePolicy: {}
          f:matchConstraints: {}
          f:validations: {}
      manager: crosswatch
      operation: Apply
      time: "2027-01-09T16:38:46Z"
    name: crosswatch-keep-namespace
    uid: 4fd84e3a-dad3-4c09-8e72-9fc26ca9e193
  spec:
    failurePolicy: Fail
    matchConstraints:
      matchPolicy: Equivalent
      namespaceSelector: {}
      objectSelector: {}
      resourceRules:
      - apiGroups:
        - ""
        apiVersions:
        - v1
        operations:
        - DELETE
        resources:
        - namespaces
        scope: '*'
    validations:
    - expression: '!(oldObject.metadata.?labels[?"crosswatch.io/keep"].orValue(string(oldObject.metadata.name
        == "crossplane-system")) == "true")'
      message: 'Crosswatch keeps this namespace, because it can contain credentials:
        to delete it with all its Secrets, label it crosswatch.io/keep=false'
      reason: Forbidden
  status: {}
/registry/validatingadmissionpolicies/crosswatch-protected-data:
  apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicy
  metadata:
    creationTimestamp: "2027-01-09T16:38:46Z"
    generation: 1
    managedFields:
    - apiVersion: admissionregistration.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:failurePolicy: {}
          f:matchConditions:
            k:{"name":"not-confirmed"}:
              .: {}
              f:expression: {}
              f:name: {}
          f:matchConstraints: {}
          f:paramKind: {}
          f:validations: {}
      manager: crosswatch
      operation: Apply
      time: "2027-01-09T16:38:46Z"
    name: crosswatch-protected-data
    uid: 8d7b141a-51d3-4bed-b6a6-e7d9b7cccc52
  spec:
    failurePolicy: Fail
    matchConditions:
    - expression: oldObject.metadata.?annotations[?"crosswatch.io/allow-deletion"].orValue("")
        != "true"
      name: not-confirmed
    matchConstraints:
      matchPolicy: Equivalent
      namespaceSelector: {}
      objectSelector: {}
      resourceRules:
      - apiGroups:
        - apiextensions.k8s.io
        apiVersions:
        - v1
        operations:
        - DELETE
        resources:
        - customresourcedefinitions
        scope: '*'
      - apiGroups:
        - platform.example.org
        apiVersions:
        - '*'
        operations:
        - DELETE
        resources:
        - '*'
        scope: '*'
    paramKind:
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
    validations:
    - expression: '!(request.resource.group == "apiextensions.k8s.io" && !has(oldObject.metadata.deletionTimestamp)
        && request.userInfo.username != "system:serviceaccount:crossplane-system:crosswatch"
        && oldObject.metadata.?ownerReferences.orValue([]).exists(o, o.kind == "CompositeResourceDefinition"
        && o.apiVersion.startsWith("apiextensions.crossplane.io/")))'
      message: 'deleting the CRD of an XRD or a provider would delete all its objects,
        which may contain data. To keep the data, keep the CRD until you have orphaned
        or moved its objects. If you are recreating this object to rename or move
        it, do not confirm the deletion: it can destroy data that the new object needs.
        To confirm the deletion, first annotate the CRD with crosswatch.io/allow-deletion=true'
      messageExpression: '"deleting the CRD of an XRD or a provider would delete all
        its objects, which may contain data. To keep the data, keep the CRD until
        you have orphaned or moved its objects. If you are recreating this object
        to rename or move it, do not confirm the deletion: it can destroy data that
        the new object needs. To confirm the deletion, first annotate the CRD with
        crosswatch.io/allow-deletion=true" + (oldObject.metadata.?annotations[?"crosswatch.io/allow-deletion"].hasValue()
        ? ". The annotation is there, but only the exact value true confirms, so overwrite
        its value " + strings.quote(string(oldObject.metadata.?annotations[?"crosswatch.io/allow-deletion"].value()))
        : "")'
      reason: Forbidden
    - expression: '!(request.resource.group == "apiextensions.k8s.io" && !has(oldObject.metadata.deletionTimestamp)
        && !(request.userInfo.username in ["system:serviceaccount:crossplane-system:crosswatch",
        "system:kube-controller-manager", "system:serviceaccount:kube-system:generic-garbage-collector",
        "system:serviceaccount:kube-system:namespace-controller"]) && oldObject.metadata.?ownerReferences.orValue([]).exists(o,
        o.kind in ["ProviderRevision", "ManagedResourceDefinition"] && o.apiVersion.contains(".crossplane.io/")))'
      message: 'deleting the CRD of an XRD or a provider would delete all its objects,
        which may contain data. To keep the data, keep the CRD until you have orphaned
        or moved its objects. If you are recreating this object to rename or move
        it, do not confirm the deletion: it can destroy data that the new object needs.
        To confirm the deletion, first annotate the CRD with crosswatch.io/allow-deletion=true'
      messageExpression: '"deleting the CRD of an XRD or a provider would delete all
        its objects, which may contain data. To keep the data, keep the CRD until
        you have orphaned or moved its objects. If you are recreating this object
        to rename or move it, do not confirm the deletion: it can destroy data that
        the new object needs. To confirm the deletion, first annotate the CRD with
        crosswatch.io/allow-deletion=true" + (oldObject.metadata.?annotations[?"crosswatch.io/allow-deletion"].hasValue()
        ? ". The annotation is there, but only the exact value true confirms, so overwrite
        its value " + strings.quote(string(oldObject.metadata.?annotations[?"crosswatch.io/allow-deletion"].value()))
        : "")'
      reason: Forbidden
    - expression: '!has(oldObject.status) || type(oldObject.status) != map || !oldObject.status.?crosswatch.?protectedData.hasValue()
        || request.userInfo.username == "system:serviceaccount:crossplane-system:crosswatch"
        || !(!(request.userInfo.username in ["system:serviceaccount:crossplane-system:crosswatch",
        "system:kube-controller-manager", "system:serviceaccount:kube-system:generic-garbage-collector",
        "system:serviceaccount:kube-system:namespace-controller"])) && oldObject.metadata.?annotations[?"crossplane.io/composition-resource-name"].hasValue()
        && oldObject.metadata.?ownerReferences.orValue([]).exists(o, string(o.apiVersion).split("/")[0]
        in ["platform.example.org"]) || namespaceObject != null && has(namespaceObject.metadata.deletionTimestamp)
        || has(oldObject.metadata.deletionTimestamp) && !("orphan" in oldObject.metadata.?finalizers.orValue([]))
        || (request.?options.?propagationPolicy.orValue("") == "Orphan" || request.?options.?orphanDependents.orValue(false))
        && !("finalizer.apiextensions.crossplane.io" in oldObject.metadata.?finalizers.orValue([]))'
      message: 'the deletion would remove resources that may contain data. To keep
        the data, use ''kubectl crosswatch prune --orphan --all-resources''. If you
        are recreating this object to rename or move it, do not confirm the deletion:
        it can destroy data that the new object needs. To confirm the deletion, first
        annotate the object with crosswatch.io/allow-deletion=true'
      messageExpression: '"deleting " + string(oldObject.kind) + " \"" + string(oldObject.metadata.name)
        + "\" would remove resources that may contain data: " + oldObject.status.crosswatch.protectedData.resources.join(",
        ") + (oldObject.status.crosswatch.protectedData.count > size(oldObject.status.crosswatch.protectedData.resources)
        ? " and " + string(oldObject.status.crosswatch.protectedData.count - size(oldObject.status.crosswatch.protectedData.resources))
        + " more" : "") + ". To keep the data, run " + "''kubectl crosswatch prune
        --orphan " + (request.kind.kind + "." + request.kind.group).lowerAscii() +
        "/" + string(oldObject.metadata.name) + (has(oldObject.metadata.namespace)
        ? " -n " + string(oldObject.metadata.namespace) : "") + " --all-resources''"
        + ". If you are recreating this object to rename or move it, do not confirm
        the deletion: it can destroy data that the new object needs. To confirm the
        deletion, first annotate the " + string(oldObject.kind) + " with crosswatch.io/allow-deletion=true"
        + (oldObject.metadata.?annotations[?"crosswatch.io/allow-deletion"].hasValue()
        ? ". The annotation is there, but only the exact value true confirms, so overwrite
        its value " + strings.quote(string(oldObject.metadata.?annotations[?"crosswatch.io/allow-deletion"].value()))
        : "")'
      reason: Forbidden
    - expression: '!(request.?options.?propagationPolicy.orValue("") == "Orphan" ||
        request.?options.?orphanDependents.orValue(false)) || !("finalizer.apiextensions.crossplane.io"
        in oldObject.metadata.?finalizers.orValue([])) || has(oldObject.metadata.deletionTimestamp)'
      message: deleting a claim deletes its XR and that XR's resources, even with
        --cascade=orphan. To keep the resources, run 'kubectl crosswatch prune --orphan
        --all-resources'
      messageExpression: '"deleting a claim deletes its XR and that XR''s resources,
        even with --cascade=orphan. To keep the resources, run " + "''kubectl crosswatch
        prune --orphan " + (request.kind.kind + "." + request.kind.group).lowerAscii()
        + "/" + string(oldObject.metadata.name) + (has(oldObject.metadata.namespace)
        ? " -n " + string(oldObject.metadata.namespace) : "") + " --all-resources''"'
      reason: Forbidden
  status: {}
/registry/validatingadmissionpolicybindings/crosswatch-in-use:
  apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicyBinding
  metadata:
    creationTimestamp: "2027-01-09T16:38:46Z"
    generation: 1
    managedFields:
    - apiVersion: admissionregistration.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:paramRef: {}
          f:policyName: {}
          f:validationActions:
            v:"Deny": {}
      manager: crosswatch
      operation: Apply
      time: "2027-01-09T16:38:46Z"
    name: crosswatch-in-use
    uid: 951d910e-934d-4a34-ad0b-6c6a9fb84513
  spec:
    paramRef:
      name: crosswatch-in-use
      parameterNotFoundAction: Allow
    policyName: crosswatch-in-use
    validationActions:
    - Deny
/registry/validatingadmissionpolicybindings/crosswatch-keep-namespace:
  apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicyBinding
  metadata:
    creationTimestamp: "2027-01-09T16:38:46Z"
    generation: 1
    managedFields:
    - apiVersion: admissionregistration.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:policyName: {}
          f:validationActions:
            v:"Deny": {}
      manager: crosswatch
      operation: Apply
      time: "2027-01-09T16:38:46Z"
    name: crosswatch-keep-namespace
    uid: 4a893e58-71f0-4111-95ab-462f170acd89
  spec:
    policyName: crosswatch-keep-namespace
    validationActions:
    - Deny
/registry/validatingadmissionpolicybindings/crosswatch-protected-data:
  apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicyBinding
  metadata:
    creationTimestamp: "2027-01-09T16:38:46Z"
    generation: 1
    managedFields:
    - apiVersion: admissionregistration.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:paramRef: {}
          f:policyName: {}
          f:validationActions:
            v:"Deny": {}
      manager: crosswatch
      operation: Apply
      time: "2027-01-09T16:38:46Z"
    name: crosswatch-protected-data
    uid: 5927da5c-ff25-49f2-9b4e-a26f0b6991b5
  spec:
    paramRef:
      name: crosswatch-in-use
      parameterNotFoundAction: Allow
    policyName: crosswatch-protected-data
    validationActions:
    - Deny
