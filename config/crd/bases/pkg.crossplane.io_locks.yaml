---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: locks.pkg.crossplane.io
spec:
  group: pkg.crossplane.io
  names:
    kind: Lock
    listKind: LockList
    plural: locks
    singular: lock
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: Lock records the installed packages and their dependencies.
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
          packages:
            description: Packages has an entry for each revision that takes part in
              dependency resolution.
            items:
              description: LockPackage is the Lock entry of one revision.
              properties:
                apiVersion:
                  description: APIVersion of the package.
                  type: string
                dependencies:
                  description: Dependencies are the package's direct dependencies.
                    The list may be empty, but not null.
                  items:
                    description: Dependency is a package that another package requires.
                    properties:
                      apiVersion:
                        description: APIVersion of the package.
                        type: string
                      constraints:
                        description: Constraints is a semantic version range or a
                          digest.
                        type: string
                      kind:
                        description: Kind of the package.
                        type: string
                      package:
                        description: Package is an image repository without a tag
                          or digest.
                        type: string
                      type:
                        description: Type is the package's kind in entries that have
                          no APIVersion and Kind.
                        enum:
                        - Configuration
                        - Provider
                        - Function
                        type: string
                    required:
                    - constraints
                    - package
                    type: object
                  type: array
                kind:
                  description: Kind of the package.
                  type: string
                name:
                  description: Name of the revision.
                  type: string
                source:
                  description: Source is the image's repository, before any rewriting.
                  type: string
                type:
                  description: Type is the package's kind in entries that have no
                    APIVersion and Kind.
                  enum:
                  - Configuration
                  - Provider
                  - Function
                  type: string
                version:
                  description: Version is the image's tag or digest.
                  type: string
              required:
              - dependencies
              - name
              - source
              - version
              type: object
            type: array
          status:
            description: ConditionedStatus is the part of a status that contains conditions,
              at most one of each type.
            properties:
              conditions:
                description: Conditions of the object.
                items:
                  description: Condition is one aspect of an object's state, as last
                    observed.
                  properties:
                    lastTransitionTime:
                      description: LastTransitionTime is when this condition last
                        changed.
                      format: date-time
                      type: string
                    message:
                      description: Message is a human-readable explanation of the
                        status.
                      type: string
                    observedGeneration:
                      description: ObservedGeneration is the metadata.generation that
                        the condition was derived from.
                      format: int64
                      type: integer
                    reason:
                      description: Reason is a machine-readable, CamelCase explanation
                        of the status.
                      type: string
                    status:
                      description: Status is True, False or Unknown.
                      type: string
                    type:
                      description: Type of the condition; at most one of each type
                        applies to an object.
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
            type: object
        type: object
    served: true
    storage: true
    subresources:
      status: {}
