---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: deletionbudgets.crosswatch.io
spec:
  group: crosswatch.io
  names:
    categories:
    - crosswatch
    kind: DeletionBudget
    listKind: DeletionBudgetList
    plural: deletionbudgets
    singular: deletionbudget
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.maxDeletions
      name: MAX
      type: integer
    - jsonPath: .spec.window
      name: WINDOW
      type: string
    - jsonPath: .status.hold.id
      name: HOLD
      type: string
    - jsonPath: .status.conditions[?(@.type=='Accepted')].status
      name: ACCEPTED
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          DeletionBudget limits how many composed resources the XRs of one XRD may delete without approval.
          It has that XRD's name. Deletions caused only by a user's edit or deletion of an XR are exempt.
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
            description: DeletionBudgetSpec limits the deletions of composed resources.
            properties:
              approval:
                description: Approval allows deletions during one hold. It has no
                  effect on later holds.
                properties:
                  deletions:
                    description: Deletions is the total number of deletions allowed
                      during the hold.
                    format: int32
                    minimum: 1
                    type: integer
                  hold:
                    description: Hold is the value of status.hold.id.
                    minLength: 1
                    type: string
                required:
                - deletions
                - hold
                type: object
              maxDeletions:
                description: MaxDeletions is the number of deletions allowed in any
                  window. The next one starts a hold.
                format: int32
                maximum: 1000
                minimum: 0
                type: integer
              window:
                default: 1h
                description: Window is how long a deletion counts against the budget,
                  such as "30m".
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a duration of at least 1s
                  rule: duration(self) >= duration('1s')
            required:
            - maxDeletions
            type: object
          status:
            description: DeletionBudgetStatus is the persistent state of a budget.
              It is written before each deletion.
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
              hold:
                description: Hold is set while deletions need approval.
                properties:
                  approvalsUsed:
                    description: ApprovalsUsed is the number of deletions that spec.approval
                      has allowed so far.
                    format: int32
                    type: integer
                  id:
                    description: ID is a random identifier for use in spec.approval.hold.
                    type: string
                  since:
                    description: Since is when the hold started.
                    format: date-time
                    type: string
                required:
                - id
                - since
                type: object
              recentDeletions:
                description: |-
                  RecentDeletions has the time of each counted deletion. Entries older than the window are
                  removed at the next deletion.
                items:
                  format: date-time
                  type: string
                type: array
                x-kubernetes-list-type: atomic
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: metadata.name must be the name of an XRD, such as databases.example.org
          rule: self.metadata.name.contains('.')
    served: true
    storage: true
    subresources:
      status: {}
