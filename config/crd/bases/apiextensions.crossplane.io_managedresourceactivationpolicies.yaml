---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: managedresourceactivationpolicies.apiextensions.crossplane.io
spec:
  group: apiextensions.crossplane.io
  names:
    categories:
    - crossplane
    kind: ManagedResourceActivationPolicy
    listKind: ManagedResourceActivationPolicyList
    plural: managedresourceactivationpolicies
    shortNames:
    - mrap
    singular: managedresourceactivationpolicy
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          ManagedResourceActivationPolicy activates the ManagedResourceDefinitions that it matches.
          Changing or deleting a policy never deactivates a definition.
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
            description: ManagedResourceActivationPolicySpec selects ManagedResourceDefinitions.
            properties:
              activate:
                description: |-
                  Activate lists shell patterns for definition names, such as *.s3.example.org. An asterisk
                  also matches dots.
                items:
                  type: string
                minItems: 1
                type: array
            required:
            - activate
            type: object
          status:
            description: ManagedResourceActivationPolicyStatus is the observed state
              of a policy.
            properties:
              activated:
                description: Activated lists the active definitions that the policy
                  matches, sorted by name.
                items:
                  type: string
                type: array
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
