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
    - jsonPath: .status.behind
      name: BEHIND
      type: integer
    - jsonPath: .status.unhealthy
      name: UNHEALTHY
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
    - jsonPath: .status.id
      name: ID
      priority: 1
      type: string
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
                  Abort returns the XRs that the rollout has moved, which deletes the unprotected resources that only
                  the aborted revision desires. It also applies to revisions that differ from the named one only in labels.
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
                description: Approval lets one rollout proceed. It has no effect on
                  other rollouts.
                minProperties: 2
                properties:
                  allowUnhealthy:
                    description: |-
                      AllowUnhealthy moves the XRs that were not healthy beforehand without waiting for them to recover,
                      and lets the rollout complete with them.
                    type: boolean
                  deletions:
                    description: |-
                      Deletions lists the resource names that may be deleted, as in status.deletions. A protected or
                      shared resource still awaits a prune.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  full:
                    description: |-
                      Full moves all remaining XRs without steps, soaks or trials, even if XRs have failed. Deletions and
                      failed previews still need their own approvals, and a protected resource still awaits a prune.
                    type: boolean
                  rollout:
                    description: Rollout is the ID of the rollout, as in status.id.
                    minLength: 1
                    type: string
                  step:
                    description: Step approves this step and all earlier ones, even
                      if they have no canary. It shortens no soak.
                    minimum: 1
                    type: integer
                  waivePreviews:
                    description: WaivePreviews moves the XRs whose previews fail.
                      They still have their trials.
                    type: boolean
                required:
                - rollout
                type: object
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
              excludedNamespaces:
                description: |-
                  ExcludedNamespaces names the namespaces whose XRs, and the XRs of whose claims, move last. Neither
                  they nor the consumers there halt a rollout or delay its completion.
                items:
                  type: string
                maxItems: 1000
                type: array
                x-kubernetes-list-type: set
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
                description: |-
                  OnDeletion specifies what happens when a preview predicts a deletion that is not approved, or
                  a trial sees one. Neither value releases a protected or shared resource.
                enum:
                - Halt
                - Proceed
                type: string
              onFailure:
                default: Halt
                description: |-
                  OnFailure specifies what happens when more than maxFailed XRs fail. Rollback counts only the XRs
                  that fail on trial, and no consumer. A rollback that would delete a resource halts instead.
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
                  SettlingTime is how long a changed XR must stay healthy to pass its trial. It is also how long a
                  failing XR has to recover.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a duration that is not negative
                  rule: duration(self) >= duration('0s')
              steps:
                description: |-
                  Steps run in order, and are numbered from 1. The remaining XRs follow in a final, implicit step.
                  Editing the steps starts a new rollout.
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
              awaited:
                description: Awaited is set while the rollout waits for an XR.
                properties:
                  for:
                    description: For names an XR and what has to happen, as a phrase
                      that follows "waits for".
                    type: string
                  until:
                    description: Until is when the wait ends, with a success or a
                      failure. It is unset if that is unknown.
                    format: date-time
                    type: string
                required:
                - for
                type: object
              behind:
                description: Behind counts the XRs that the policy keeps off the revision
                  that they would otherwise use.
                type: integer
              changedInStep:
                description: ChangedInStep counts the XRs that the current step has
                  changed.
                type: integer
              completedAt:
                description: CompletedAt is when the rollout of the target revision
                  was complete.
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
              consumers:
                description: Consumers counts the XRs of the same shard that the current
                  trials include as consumers.
                type: integer
              consumersPassed:
                description: |-
                  ConsumersPassed is true once an XR that has consumers has passed in the current step. The later
                  trials of the step include no consumers.
                type: boolean
              definition:
                description: Definition is the name of the XRD that defines the XRs.
                type: string
              deletions:
                description: |-
                  Deletions has the totals of the predicted deletions, of those in trials and of those that await a prune.
                  Of more than 200 entries, it lists
                  those that halt the rollout first.
                items:
                  description: RolloutDeletion counts the similar resources that a
                    rollout would delete.
                  properties:
                    effect:
                      description: |-
                        Effect is Destroys or Orphans, or Deletes for an object without data of its own. It is LosesKeys
                        for a Release or Workspace that stays, but loses keys of its values or variables.
                      type: string
                    example:
                      description: Example is one of the XRs that have such a resource.
                      properties:
                        apiVersion:
                          description: APIVersion of the XR.
                          type: string
                        kind:
                          description: Kind of the XR.
                          type: string
                        name:
                          description: Name of the XR.
                          type: string
                        namespace:
                          description: Namespace is empty for a cluster-scoped XR.
                          type: string
                      required:
                      - name
                      type: object
                    kind:
                      description: Kind of the resources.
                      type: string
                    lostKeys:
                      description: LostKeys names the keys that the resource of the
                        example XR would lose.
                      type: string
                    needsPrune:
                      description: NeedsPrune is true if the resources await a prune
                        after an approval.
                      type: boolean
                    protected:
                      description: Protected is true for resources that store data.
                      type: boolean
                    resourceName:
                      description: ResourceName is the resources' key in the desired
                        state.
                      type: string
                    started:
                      description: Started counts those that are already undesired
                        or deleted. Previews predict the others.
                      type: integer
                    state:
                      description: State is Halts, Unapproved, AwaitsPrune, AwaitsMove
                        or Approved.
                      type: string
                    tenant:
                      description: Tenant is the namespace of that XR or its claim.
                      type: string
                    total:
                      description: Total counts the resources.
                      type: integer
                  required:
                  - example
                  - resourceName
                  - state
                  - total
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              failed:
                description: Failed counts the XRs to which maxFailed applies.
                type: integer
              failures:
                description: |-
                  Failures describes up to maxFailed + 10 failed XRs. They stay listed during a halt, even if they
                  recover or are deleted.
                items:
                  description: RolloutFailure describes an XR that failed or stays
                    behind.
                  properties:
                    consumer:
                      description: Consumer is set if the failing XR is a consumer
                        of this one.
                      properties:
                        apiVersion:
                          description: APIVersion of the XR.
                          type: string
                        kind:
                          description: Kind of the XR.
                          type: string
                        name:
                          description: Name of the XR.
                          type: string
                        namespace:
                          description: Namespace is empty for a cluster-scoped XR.
                          type: string
                      required:
                      - name
                      type: object
                    message:
                      description: Message is the cause.
                      type: string
                    name:
                      description: Name of the XR.
                      type: string
                    namespace:
                      description: Namespace is empty for a cluster-scoped XR.
                      type: string
                    ownFailure:
                      description: OwnFailure is as in moves.
                      type: boolean
                    reason:
                      description: |-
                        Reason is Unhealthy, DeadlineExceeded or PreviewFailed. For a skipped XR, it can also be NotRecovered,
                        WouldDelete, RolloutPaused or the state of the revision that the XR selects.
                      type: string
                    tenant:
                      description: Tenant is the namespace of the failing XR or its
                        claim.
                      type: string
                  required:
                  - name
                  - reason
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              history:
                description: |-
                  History describes the last 10 rollouts that completed or were superseded, oldest first. No decision
                  depends on it.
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
                    id:
                      description: ID of the rollout.
                      type: string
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
                  - id
                  - phase
                  - revision
                  - startedAt
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              id:
                description: ID identifies the current rollout. It is random.
                type: string
              inFlight:
                description: InFlight counts the XRs to which maxInFlight applies.
                type: integer
              lastHandledReconcileAt:
                description: |-
                  LastHandledReconcileAt is the last value of the annotation crossplane.io/reconcile-requested-at,
                  which resumes a halted or rolled back rollout.
                type: string
              mixedFleet:
                description: |-
                  MixedFleet is true from the time that a policy without a status found XRs on different revisions
                  until it is resumed.
                type: boolean
              moves:
                description: |-
                  Moves lists the XRs that may switch revision and have not passed yet. It is written before they
                  switch.
                items:
                  description: RolloutMove allows one XR to switch to a revision,
                    and follows its trial until it has passed.
                  properties:
                    afterTrial:
                      description: AfterTrial is true if the XR had passed, and has
                        failed since. Only its own health counts.
                      type: boolean
                    arrivedAt:
                      description: ArrivedAt is set once the XR has switched.
                      format: date-time
                      type: string
                    consumer:
                      description: Consumer is the one that the trial waits for, until
                        it is healthy again.
                      properties:
                        apiVersion:
                          description: APIVersion of the XR.
                          type: string
                        kind:
                          description: Kind of the XR.
                          type: string
                        name:
                          description: Name of the XR.
                          type: string
                        namespace:
                          description: Namespace is empty for a cluster-scoped XR.
                          type: string
                      required:
                      - name
                      type: object
                    content:
                      description: Content of that revision.
                      type: string
                    failingSince:
                      description: FailingSince is set from a failure of the XR or
                        a consumer until they are healthy again.
                      format: date-time
                      type: string
                    failure:
                      description: Failure is Unhealthy, DeadlineExceeded or NotRecovered
                        from the time that the XR fails until it passes.
                      type: string
                    from:
                      description: From is the last proven revision that the XR used.
                      type: string
                    healthySince:
                      description: HealthySince is set while the XR is healthy on
                        the revision.
                      format: date-time
                      type: string
                    leftAt:
                      description: LeftAt is when the XR was allowed to leave that
                        revision.
                      format: date-time
                      type: string
                    name:
                      description: Name of the XR.
                      type: string
                    namespace:
                      description: Namespace is empty for a cluster-scoped XR.
                      type: string
                    ownFailure:
                      description: OwnFailure is true if the XR itself failed on trial.
                        Only such failures can cause a rollback.
                      type: boolean
                    reason:
                      description: Reason is Unchanged, Canary, AlreadyFailing or
                        AlreadyPending or, for a return, Aborted, RolledBack or Reverted.
                      type: string
                    recovering:
                      description: Recovering is true while the XR still reports the
                        failure that it had before the move.
                      type: boolean
                    revision:
                      description: Revision to which the XR switches.
                      type: string
                    settledAt:
                      description: SettledAt is set once the XR has stayed healthy
                        for the settling time.
                      format: date-time
                      type: string
                    startedAt:
                      description: StartedAt is when the move was allowed.
                      format: date-time
                      type: string
                    suspect:
                      description: Suspect is true if no other XR may move until this
                        one has passed or failed.
                      type: boolean
                    tenant:
                      description: Tenant is the namespace of the XR or its claim.
                      type: string
                    trialStartedAt:
                      description: |-
                        TrialStartedAt is StartedAt, or that of an earlier move whose trial has not passed. A fix has to repair
                        what went wrong since.
                      format: date-time
                      type: string
                    uid:
                      description: UID of the XR.
                      type: string
                    waitingSince:
                      description: WaitingSince is the start of the progress deadline,
                        which does not run while a deletion is pending.
                      format: date-time
                      type: string
                    withConsumers:
                      description: WithConsumers is true if the trial includes the
                        XRs that compose or require this one, at any distance.
                      type: boolean
                  required:
                  - content
                  - leftAt
                  - name
                  - reason
                  - revision
                  - startedAt
                  - trialStartedAt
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
              observedRevision:
                description: ObservedRevision is the spec.revision of the newest revision
                  that this status accounts for.
                format: int64
                type: integer
              origin:
                description: Origin is the UID of the policy that derived this status.
                  A successor inherits it.
                type: string
              phase:
                description: Phase summarizes the conditions.
                type: string
              resumedAt:
                description: ResumedAt is when that value was handled. Trials disregard
                  the earlier deletions that are done.
                format: date-time
                type: string
              revisions:
                description: Revisions lists the revisions whose rollouts are unfinished
                  or withdrawn.
                items:
                  description: RolloutRevision is a revision that has not completed
                    a rollout.
                  properties:
                    content:
                      description: Content is a hash of the revision's spec and its
                        crosswatch.io annotations.
                      type: string
                    failed:
                      description: |-
                        Failed is true if an earlier rollout of the revision ended in a halt. Its content then reaches no
                        further XR until the policy is resumed.
                      type: boolean
                    name:
                      description: Name of the CompositionRevision.
                      type: string
                    since:
                      description: Since is when the revision was listed.
                      format: date-time
                      type: string
                    state:
                      description: State is Unfinished or Queued or, for a withdrawn
                        revision, Aborted, RolledBack or Reverted.
                      type: string
                  required:
                  - content
                  - name
                  - since
                  - state
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              skipped:
                description: Skipped describes up to 10 XRs that stay behind, or stay
                  unhealthy, without halting the rollout.
                items:
                  description: RolloutFailure describes an XR that failed or stays
                    behind.
                  properties:
                    consumer:
                      description: Consumer is set if the failing XR is a consumer
                        of this one.
                      properties:
                        apiVersion:
                          description: APIVersion of the XR.
                          type: string
                        kind:
                          description: Kind of the XR.
                          type: string
                        name:
                          description: Name of the XR.
                          type: string
                        namespace:
                          description: Namespace is empty for a cluster-scoped XR.
                          type: string
                      required:
                      - name
                      type: object
                    message:
                      description: Message is the cause.
                      type: string
                    name:
                      description: Name of the XR.
                      type: string
                    namespace:
                      description: Namespace is empty for a cluster-scoped XR.
                      type: string
                    ownFailure:
                      description: OwnFailure is as in moves.
                      type: boolean
                    reason:
                      description: |-
                        Reason is Unhealthy, DeadlineExceeded or PreviewFailed. For a skipped XR, it can also be NotRecovered,
                        WouldDelete, RolloutPaused or the state of the revision that the XR selects.
                      type: string
                    tenant:
                      description: Tenant is the namespace of the failing XR or its
                        claim.
                      type: string
                  required:
                  - name
                  - reason
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              skipping:
                description: |-
                  Skipping counts the XRs that would delete resources, and that skip a revision on their way to the
                  target. Nothing that such a revision sets, such as an Orphan policy, applies to them.
                type: integer
              soakStartedAt:
                description: SoakStartedAt is set while the current step soaks.
                format: date-time
                type: string
              stableContent:
                description: StableContent is the stable revision's content, as in
                  revisions.
                type: string
              stableRevision:
                description: StableRevision is the revision that new XRs get, and
                  to which a rollback returns.
                type: string
              startedAt:
                description: StartedAt is when the current rollout started.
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
              stepsHash:
                description: StepsHash identifies the steps of the current rollout.
                type: string
              targetRevision:
                description: TargetRevision is the Composition's newest revision.
                  Once that is stable, it can be a queued one.
                type: string
              total:
                description: Total counts the XRs that would use the target revision
                  without the policy.
                type: integer
              unhealthy:
                description: Unhealthy counts the XRs that are failing, or that have
                  not been healthy since before they moved.
                type: integer
              updated:
                description: Updated counts the XRs that use the content of the target
                  revision.
                type: integer
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
