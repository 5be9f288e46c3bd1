---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: usages.protection.crossplane.io
spec:
  group: protection.crossplane.io
  names:
    categories:
    - crossplane
    kind: Usage
    listKind: UsageList
    plural: usages
    singular: usage
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .metadata.annotations.crossplane\.io/usage-details
      name: DETAILS
      type: string
    - jsonPath: .status.conditions[?(@.type=='Ready')].status
      name: READY
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: Usage protects a namespaced object from deletion.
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
            description: UsageSpec declares which object a Usage protects, and why.
            properties:
              by:
                description: By is the using object. It becomes an owner of the Usage.
                properties:
                  apiVersion:
                    description: APIVersion of the object.
                    type: string
                  kind:
                    description: Kind of the object.
                    type: string
                  resourceRef:
                    description: ResourceRef names the object. It takes precedence
                      over resourceSelector.
                    properties:
                      name:
                        description: Name of the object.
                        type: string
                    required:
                    - name
                    type: object
                  resourceSelector:
                    description: ResourceSelector selects the object once. The result
                      is written to resourceRef.
                    properties:
                      matchControllerRef:
                        description: MatchControllerRef requires the object to have
                          the same controller as the Usage.
                        type: boolean
                      matchLabels:
                        additionalProperties:
                          type: string
                        description: MatchLabels are the labels that the object must
                          have.
                        type: object
                    type: object
                type: object
                x-kubernetes-validations:
                - message: set resourceRef or resourceSelector
                  rule: has(self.resourceRef) || has(self.resourceSelector)
              of:
                description: Of is the used object, which is protected from deletion.
                properties:
                  apiVersion:
                    description: APIVersion of the object.
                    type: string
                  kind:
                    description: Kind of the object.
                    type: string
                  resourceRef:
                    description: ResourceRef names the object. It takes precedence
                      over resourceSelector.
                    properties:
                      name:
                        description: Name of the object.
                        type: string
                      namespace:
                        description: Namespace of the object. Defaults to the namespace
                          of the Usage.
                        type: string
                    required:
                    - name
                    type: object
                  resourceSelector:
                    description: ResourceSelector selects the object once. The result
                      is written to resourceRef.
                    properties:
                      matchControllerRef:
                        description: MatchControllerRef requires the object to have
                          the same controller as the Usage.
                        type: boolean
                      matchLabels:
                        additionalProperties:
                          type: string
                        description: MatchLabels are the labels that the object must
                          have.
                        type: object
                      namespace:
                        description: Namespace to select from. Defaults to the namespace
                          of the Usage.
                        type: string
                    type: object
                type: object
                x-kubernetes-validations:
                - message: set resourceRef or resourceSelector
                  rule: has(self.resourceRef) || has(self.resourceSelector)
              reason:
                description: Reason explains the protection. The admission webhook
                  includes it when it denies a deletion.
                type: string
              replayDeletion:
                description: |-
                  ReplayDeletion deletes the used object when the Usage is deleted, if an earlier
                  deletion of that object was denied.
                type: boolean
            required:
            - of
            type: object
            x-kubernetes-validations:
            - message: set spec.by, spec.reason or both
              rule: has(self.by) || has(self.reason)
            - message: a namespace in spec.of requires spec.by
              rule: has(self.by) || (!has(self.of.resourceRef) || !has(self.of.resourceRef.__namespace__))
                && (!has(self.of.resourceSelector) || !has(self.of.resourceSelector.__namespace__))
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
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
