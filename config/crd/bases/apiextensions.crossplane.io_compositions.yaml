---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: compositions.apiextensions.crossplane.io
spec:
  group: apiextensions.crossplane.io
  names:
    categories:
    - crossplane
    kind: Composition
    listKind: CompositionList
    plural: compositions
    shortNames:
    - comp
    singular: composition
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.compositeTypeRef.kind
      name: XR-KIND
      type: string
    - jsonPath: .spec.compositeTypeRef.apiVersion
      name: XR-APIVERSION
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    name: v1
    schema:
      openAPIV3Schema:
        description: |-
          Composition specifies how composite resources (XRs) of one kind are composed. XRs use its
          snapshots, called CompositionRevisions.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: CompositionSpec specifies how XRs of one kind are composed.
            properties:
              compositeTypeRef:
                description: CompositeTypeRef names the XR kind, in its referenceable
                  version.
                properties:
                  apiVersion:
                    description: APIVersion is group/version, or just the version
                      of the core group.
                    type: string
                  kind:
                    description: Kind of the type.
                    type: string
                required:
                - apiVersion
                - kind
                type: object
                x-kubernetes-validations:
                - message: compositeTypeRef is immutable
                  rule: self == oldSelf
              deletionPolicy:
                description: |-
                  DeletionPolicy specifies what happens to the composed resources when an XR is deleted. If
                  unset, it is Background. It does not apply to LegacyCluster XRs.
                enum:
                - Background
                - Foreground
                - Pipeline
                type: string
              mode:
                default: Pipeline
                description: Mode of the Composition. Only Pipeline is supported.
                enum:
                - Pipeline
                type: string
              pipeline:
                description: Pipeline of functions, called in this order.
                items:
                  description: PipelineStep is one call of a function.
                  properties:
                    credentials:
                      description: Credentials to pass to the function.
                      items:
                        description: FunctionCredentials are named credentials for
                          a function.
                        properties:
                          name:
                            description: Name is the key of the credentials in the
                              function request.
                            type: string
                          secretRef:
                            description: SecretRef names the Secret whose data are
                              the credentials.
                            properties:
                              name:
                                description: Name of the Secret.
                                type: string
                              namespace:
                                description: Namespace of the Secret.
                                type: string
                            required:
                            - name
                            - namespace
                            type: object
                          source:
                            description: Source of the credentials.
                            enum:
                            - None
                            - Secret
                            type: string
                        required:
                        - name
                        - source
                        type: object
                        x-kubernetes-validations:
                        - message: source Secret needs a secretRef
                          rule: self.source == 'Secret' && has(self.secretRef)
                      type: array
                      x-kubernetes-list-map-keys:
                      - name
                      x-kubernetes-list-type: map
                    function:
                      description: Function is the image of the function to install
                        and call, with a registry and a digest.
                      maxLength: 512
                      type: string
                      x-kubernetes-validations:
                      - message: function must be an image with a registry and a digest,
                          such as registry.example.org/team/function@sha256:<64 hex
                          digits>
                        rule: self.matches('^(localhost|[a-zA-Z0-9-]+[.:][a-zA-Z0-9.:-]+)(/[a-z0-9]+([._-]+[a-z0-9]+)*)+(:[a-zA-Z0-9_.-]+)?@sha256:[a-f0-9]{64}$')
                    functionRef:
                      description: FunctionRef names the Function to call.
                      properties:
                        name:
                          description: Name of the Function.
                          type: string
                      required:
                      - name
                      type: object
                    input:
                      description: Input is passed to the function, which defines
                        its kind and schema.
                      type: object
                      x-kubernetes-embedded-resource: true
                      x-kubernetes-preserve-unknown-fields: true
                    requirements:
                      description: Requirements are resolved before the first call
                        and included in every request.
                      properties:
                        requiredResources:
                          description: RequiredResources selects resources to pass
                            to the function.
                          items:
                            description: |-
                              RequiredResourceSelector selects objects by name or by labels. If neither is set, it selects all
                              objects of the kind.
                            properties:
                              apiVersion:
                                description: APIVersion of the objects.
                                pattern: ^([^/]+/)?[^/]+$
                                type: string
                              kind:
                                description: Kind of the objects.
                                minLength: 1
                                type: string
                              matchLabels:
                                additionalProperties:
                                  type: string
                                description: MatchLabels selects objects that have
                                  all of these labels.
                                type: object
                              name:
                                description: Name selects a single object.
                                type: string
                              namespace:
                                description: |-
                                  Namespace of the objects. If unset, name refers to a cluster-scoped object and matchLabels
                                  matches in all namespaces.
                                type: string
                              requirementName:
                                description: RequirementName is the key of the objects
                                  in the function request.
                                type: string
                            required:
                            - apiVersion
                            - kind
                            - requirementName
                            type: object
                            x-kubernetes-validations:
                            - message: name and matchLabels exclude each other
                              rule: '!(has(self.name) && has(self.matchLabels))'
                          type: array
                          x-kubernetes-list-map-keys:
                          - requirementName
                          x-kubernetes-list-type: map
                        requiredSchemas:
                          description: RequiredSchemas selects schemas to pass to
                            the function.
                          items:
                            description: RequiredSchemaSelector selects the schema
                              of a kind.
                            properties:
                              apiVersion:
                                description: APIVersion of the kind.
                                pattern: ^([^/]+/)?[^/]+$
                                type: string
                              kind:
                                description: Kind whose schema is required.
                                minLength: 1
                                type: string
                              requirementName:
                                description: RequirementName is the key of the schema
                                  in the function request.
                                type: string
                            required:
                            - apiVersion
                            - kind
                            - requirementName
                            type: object
                          type: array
                          x-kubernetes-list-map-keys:
                          - requirementName
                          x-kubernetes-list-type: map
                      type: object
                    step:
                      description: Step is the name of this step, unique in the pipeline.
                      minLength: 1
                      type: string
                  required:
                  - step
                  type: object
                  x-kubernetes-validations:
                  - message: set exactly one of functionRef and function
                    rule: has(self.functionRef) != has(self.__function__)
                maxItems: 99
                minItems: 1
                type: array
                x-kubernetes-list-map-keys:
                - step
                x-kubernetes-list-type: map
              unusedRevisionHistoryLimit:
                description: |-
                  UnusedRevisionHistoryLimit is the number of unused revisions to retain if the operator runs
                  with --enable-composition-revision-gc. 0 retains all. If unset, the operator retains 1. It is
                  not part of any revision.
                format: int64
                minimum: 0
                type: integer
              writeConnectionSecretsToNamespace:
                description: |-
                  WriteConnectionSecretsToNamespace is the namespace for the connection secrets of
                  LegacyCluster XRs.
                type: string
            required:
            - compositeTypeRef
            type: object
            x-kubernetes-validations:
            - message: a Composition needs a pipeline
              rule: self.mode == 'Pipeline' && has(self.pipeline)
        type: object
    served: true
    storage: true
    subresources: {}
