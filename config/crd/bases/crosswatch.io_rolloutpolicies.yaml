---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: rolloutpolicies.crosswatch.io
spec:
  group: crosswatch.io
  names:
    categories:
    - crosswatch
    kind: RolloutPolicy
    listKind: RolloutPolicyList
    plural: rolloutpolicies
    singular: rolloutpolicy
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.compositionRef.name
      name: COMPOSITION
      type: string
    - jsonPath: .status.phase
      name: PHASE
      type: string
    - jsonPath: .status.step
      name: STEP
      type: integer
    - jsonPath: .status.updated
      name: UPDATED
      type: integer
    - jsonPath: .status.failed
      name: FAILED
      type: integer
    - jsonPath: .status.total
      name: TOTAL
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    - jsonPath: .status.stableRevision
      name: STABLE
      priority: 1
      type: string
    - jsonPath: .status.targetRevision
      name: TARGET
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          RolloutPolicy moves the XRs of a Composition to each new revision in steps. It previews each XR
          first, and halts when XRs become unhealthy.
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
            description: RolloutPolicySpec specifies how the XRs of a Composition
              move to a new revision.
            properties:
              abort:
                description: |-
                  Abort returns the XRs to the stable revision, which deletes the resources that only the aborted
                  revision composes. It has no effect unless it names the target of an unfinished rollout.
                properties:
                  revision:
                    description: Revision is the name of a CompositionRevision, as
                      in status.targetRevision.
                    minLength: 1
                    type: string
                required:
                - revision
                type: object
              approval:
                description: Approval lets the rollout of one revision proceed. It
                  has no effect on other revisions.
                properties:
                  allowDeletions:
                    description: |-
                      AllowDeletions has the effect of onDeletion: Proceed for this revision. It has no effect on a
                      revert to a revision that had this approval before, or that status.history lists as Complete.
                    type: boolean
                  revision:
                    description: Revision is the name of a CompositionRevision, as
                      in status.targetRevision.
                    minLength: 1
                    type: string
                  step:
                    description: Step approves this step and all earlier ones, even
                      if they have no canary. It shortens no soak.
                    minimum: 1
                    type: integer
                required:
                - revision
                type: object
                x-kubernetes-validations:
                - message: set step, allowDeletions or both
                  rule: has(self.step) || has(self.allowDeletions)
              compositionRef:
                description: CompositionRef names the Composition. It can have only
                  one policy.
                properties:
                  name:
                    description: Name of the Composition.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
                x-kubernetes-validations:
                - message: compositionRef is immutable, because changing it would
                    release all XRs
                  rule: self == oldSelf
              maxFailed:
                description: MaxFailed is the number of failed XRs that the rollout
                  tolerates. The default is 0.
                maximum: 1000
                minimum: 0
                type: integer
              maxInFlight:
                default: 1
                description: MaxInFlight limits the XRs that have changed, but have
                  neither passed nor failed.
                maximum: 1000
                minimum: 1
                type: integer
              onDeletion:
                default: Halt
                description: OnDeletion specifies what happens when the preview of
                  an XR deletes a resource.
                enum:
                - Halt
                - Proceed
                type: string
              onFailure:
                default: Halt
                description: |-
                  OnFailure specifies what happens when more than maxFailed XRs fail. A rollback that would delete
                  a resource halts instead.
                enum:
                - Halt
                - Rollback
                type: string
              paused:
                description: Paused keeps all XRs on their current revisions. Only
                  an abort still moves them.
                type: boolean
              progressDeadline:
                default: 30m
                description: ProgressDeadline is how long a changed XR can take to
                  become healthy before it fails.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a duration of at least 1s
                  rule: duration(self) >= duration('1s')
              settlingTime:
                default: 2m
                description: |-
                  SettlingTime is how long an XR must stay healthy if the provider of a changed resource reports no
                  generation or updates it asynchronously.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a duration that is not negative
                  rule: duration(self) >= duration('0s')
              steps:
                description: Steps run in order, and are numbered from 1. The remaining
                  XRs follow in a final, implicit step.
                items:
                  description: |-
                    RolloutStep waits for its approval, moves its XRs, waits until they have passed, and then soaks. A
                    step without a selector, a percentage or a count moves no XR.
                  minProperties: 1
                  properties:
                    approval:
                      description: Approval, if Manual, keeps the step from starting
                        until spec.approval covers it.
                      enum:
                      - Automatic
                      - Manual
                      type: string
                    count:
                      description: Count is like percent, as a number of XRs.
                      minimum: 1
                      type: integer
                    namespaceSelector:
                      description: |-
                        NamespaceSelector matches the labels of the namespace of an XR or its claim. It never matches an
                        XR that has no such namespace.
                      properties:
                        matchExpressions:
                          description: matchExpressions is a list of label selector
                            requirements. The requirements are ANDed.
                          items:
                            description: |-
                              A label selector requirement is a selector that contains values, a key, and an operator that
                              relates the key and values.
                            properties:
                              key:
                                description: key is the label key that the selector
                                  applies to.
                                type: string
                              operator:
                                description: |-
                                  operator represents a key's relationship to a set of values.
                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                type: string
                              values:
                                description: |-
                                  values is an array of string values. If the operator is In or NotIn,
                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                  the values array must be empty. This array is replaced during a strategic
                                  merge patch.
                                items:
                                  type: string
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - key
                            - operator
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                        matchLabels:
                          additionalProperties:
                            type: string
                          description: |-
                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                          type: object
                      type: object
                      x-kubernetes-map-type: atomic
                    percent:
                      description: |-
                        Percent limits the changed XRs to this share of the matching ones, rounded up. XRs that earlier
                        steps changed count toward it.
                      maximum: 100
                      minimum: 1
                      type: integer
                    selector:
                      description: Selector matches the labels of XRs, which tenants
                        can set.
                      properties:
                        matchExpressions:
                          description: matchExpressions is a list of label selector
                            requirements. The requirements are ANDed.
                          items:
                            description: |-
                              A label selector requirement is a selector that contains values, a key, and an operator that
                              relates the key and values.
                            properties:
                              key:
                                description: key is the label key that the selector
                                  applies to.
                                type: string
                              operator:
                                description: |-
                                  operator represents a key's relationship to a set of values.
                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                type: string
                              values:
                                description: |-
                                  values is an array of string values. If the operator is In or NotIn,
                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                  the values array must be empty. This array is replaced during a strategic
                                  merge patch.
                                items:
                                  type: string
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - key
                            - operator
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                        matchLabels:
                          additionalProperties:
                            type: string
                          description: |-
                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                          type: object
                      type: object
                      x-kubernetes-map-type: atomic
                    soak:
                      description: Soak is how long to wait after the step's XRs have
                        passed, such as "30m".
                      maxLength: 32
                      type: string
                      x-kubernetes-validations:
                      - message: must be a duration that is not negative
                        rule: duration(self) >= duration('0s')
                  type: object
                  x-kubernetes-validations:
                  - message: percent and count exclude each other
                    rule: '!(has(self.percent) && has(self.count))'
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
            required:
            - compositionRef
            type: object
          status:
            default:
              observedGeneration: -1
            description: |-
              RolloutPolicyStatus is the persistent state of a rollout. Its size does not depend on the number
              of XRs.
            properties:
              catchingUp:
                description: |-
                  CatchingUp is true while the target is an earlier revision, which the revision selectors of some
                  XRs ask for. Its rollout follows that of the newest revision.
                type: boolean
              changedInStep:
                description: ChangedInStep counts the XRs that the current step has
                  changed.
                type: integer
              completedAt:
                description: CompletedAt is when the rollout of the target revision
                  was last complete.
                format: date-time
                type: string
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
              definition:
                description: Definition is the name of the XRD that defines the XRs.
                type: string
              deletionApprovals:
                description: |-
                  DeletionApprovals records the revisions that spec.approval.allowDeletions has named, so that
                  restoring an old version of the policy does not approve other deletions.
                items:
                  description: RolloutDeletionApproval records that a user approved
                    the deletions of a revision.
                  properties:
                    expired:
                      description: Expired is true if the approval belongs to an earlier
                        rollout of the revision, and has no effect.
                      type: boolean
                    number:
                      description: Number is the revision's spec.revision at the time,
                        or 0 if it no longer existed. A revert raises spec.revision.
                      format: int64
                      type: integer
                    revision:
                      description: Revision that spec.approval named.
                      type: string
                  required:
                  - revision
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              failed:
                description: Failed counts the XRs to which maxFailed applies.
                type: integer
              failures:
                description: Failures describes up to 10 of the XRs that failed or
                  halted the rollout.
                items:
                  description: RolloutFailure describes an XR that failed or halted
                    the rollout.
                  properties:
                    message:
                      description: Message is the cause.
                      type: string
                    name:
                      description: Name of the XR.
                      type: string
                    namespace:
                      description: Namespace is empty for a cluster-scoped XR.
                      type: string
                    reason:
                      description: Reason is Unhealthy, DeadlineExceeded, PreviewFailed
                        or WouldDelete.
                      type: string
                  required:
                  - name
                  - reason
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              history:
                description: |-
                  History describes the last 10 rollouts that completed or were superseded, oldest first. It also keeps
                  the last complete one, and those of revisions that XRs still select.
                items:
                  description: RolloutRecord describes a past rollout.
                  properties:
                    endedAt:
                      description: EndedAt is when the rollout completed or was superseded.
                      format: date-time
                      type: string
                    failed:
                      description: Failed counts the XRs that had failed at the end.
                      type: integer
                    phase:
                      description: Phase is Complete, or the phase in which another
                        revision superseded this one.
                      type: string
                    revision:
                      description: Revision that was the target.
                      type: string
                    startedAt:
                      description: StartedAt is when the revision became the target.
                      format: date-time
                      type: string
                    updated:
                      description: Updated counts the XRs that used the revision at
                        the end.
                      type: integer
                  required:
                  - endedAt
                  - phase
                  - revision
                  - startedAt
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              inFlight:
                description: InFlight counts the XRs to which maxInFlight applies.
                type: integer
              lastHandledReconcileAt:
                description: |-
                  LastHandledReconcileAt is the last value of the annotation crossplane.io/reconcile-requested-at,
                  which retries a halted or rolled back rollout.
                type: string
              moves:
                description: |-
                  Moves lists the XRs that may switch revision and have not passed yet. It is written before they
                  switch.
                items:
                  description: RolloutMove allows one XR to switch to a revision,
                    and follows it until it has passed.
                  properties:
                    deletionDelay:
                      description: DeletionDelay is how long the XR must stay healthy
                        for its deletions to take effect.
                      type: string
                    failure:
                      description: Failure is Unhealthy or DeadlineExceeded from the
                        time that the XR fails until it passes.
                      type: string
                    healthySince:
                      description: HealthySince is set while the XR is healthy on
                        the revision.
                      format: date-time
                      type: string
                    name:
                      description: Name of the XR.
                      type: string
                    namespace:
                      description: Namespace is empty for a cluster-scoped XR.
                      type: string
                    reason:
                      description: Reason becomes the reason of the XR's RevisionAssigned
                        condition.
                      type: string
                    released:
                      description: Released is true once the XR no longer counts toward
                        maxInFlight.
                      type: boolean
                    revision:
                      description: Revision to which the XR switches.
                      type: string
                    settles:
                      description: Settles is true if the settling time applies.
                      type: boolean
                    startedAt:
                      description: StartedAt is when the move was allowed.
                      format: date-time
                      type: string
                    uid:
                      description: UID of the XR.
                      type: string
                  required:
                  - name
                  - reason
                  - revision
                  - startedAt
                  - uid
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              observedGeneration:
                default: -1
                description: ObservedGeneration is the metadata.generation that the
                  status describes, or -1 if there is none.
                format: int64
                type: integer
              phase:
                description: Phase summarizes the conditions.
                type: string
              returning:
                description: Returning is Aborted, RolledBack or Reverted while XRs
                  must go back to the stable revision.
                type: string
              skipped:
                description: |-
                  Skipped counts the XRs that stay behind without failing: they are paused, their preview also
                  fails on the stable revision, or their revision selector asks for another revision.
                type: integer
              soakStartedAt:
                description: SoakStartedAt is set while the current step soaks.
                format: date-time
                type: string
              stableRevision:
                description: StableRevision is the revision that new XRs get, and
                  to which a rollback returns.
                type: string
              startedAt:
                description: StartedAt is when the target revision last changed.
                format: date-time
                type: string
              step:
                description: Step is the current step. The final, implicit step follows
                  the last one of the spec.
                type: integer
              stepStartedAt:
                description: StepStartedAt is when the current step was reached.
                format: date-time
                type: string
              targetRevision:
                description: TargetRevision is the Composition's newest revision,
                  unless catchingUp is true.
                type: string
              total:
                description: Total counts the XRs that would use the target revision
                  without the policy.
                type: integer
              updated:
                description: Updated counts the XRs that use the target revision.
                type: integer
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
