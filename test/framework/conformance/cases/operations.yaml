# Crossplane needs --enable-operations, and the Function needs the operation capability.
case: an Operation applies part of an object and reports its output
contract: "Operations: a forced apply without an owner, status.pipeline and appliedResourceRefs"
given:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE}, data: {color: red, size: small}}
- {apiVersion: ops.crossplane.io/v1alpha1, kind: Operation, metadata: {name: ID}, spec: {pipeline: [{step: one, functionRef: {name: FUNCTION}, input: {apiVersion: example.org/v1, kind: Input, desire: {a: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE}, data: {color: blue}}}}, show: {observed: observed}}}]}}
then:
- object: {apiVersion: ops.crossplane.io/v1alpha1, kind: Operation, metadata: {name: ID}, status: {conditions: [{type: Succeeded, status: "True", reason: PipelineSuccess}, {type: ValidPipeline, status: "True", reason: ValidPipeline}], pipeline: [{step: one, output: {observed: none}}], appliedResourceRefs: [{kind: ConfigMap, name: a-ID}]}}
steps:
- when:
  - delete: {apiVersion: ops.crossplane.io/v1alpha1, kind: Operation, metadata: {name: ID}}
  then:
  - object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE, ownerReferences: ~absent}, data: {color: blue, size: small}}
---
case: an Operation fails at its retry limit
contract: "Operations: a fatal result applies nothing, and retryLimit counts attempts"
given:
- {apiVersion: ops.crossplane.io/v1alpha1, kind: Operation, metadata: {name: ID}, spec: {retryLimit: 2, pipeline: [{step: one, functionRef: {name: FUNCTION}, input: {apiVersion: example.org/v1, kind: Input, desire: {a: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE}, data: {color: blue}}}}, results: [{severity: fatal, message: broken}]}}]}}
then:
- object: {apiVersion: ops.crossplane.io/v1alpha1, kind: Operation, metadata: {name: ID}, status: {failures: 2, conditions: [{type: Succeeded, status: "False", reason: PipelineError}, {type: Synced, status: "True", reason: ReconcileSuccess}]}}
- notFound: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE}}
---
case: a CronOperation runs once its schedule is valid
contract: "CronOperations: an invalid schedule is admitted and reported until it is edited"
given:
- {apiVersion: ops.crossplane.io/v1alpha1, kind: CronOperation, metadata: {name: ID}, spec: {schedule: sometimes, operationTemplate: {spec: {pipeline: [{step: one, functionRef: {name: FUNCTION}, input: {apiVersion: example.org/v1, kind: Input, desire: {a: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE}, data: {color: blue}}}}}}]}}}}
then:
- object: {apiVersion: ops.crossplane.io/v1alpha1, kind: CronOperation, metadata: {name: ID}, spec: {concurrencyPolicy: Allow, successfulHistoryLimit: 3, failedHistoryLimit: 1}, status: {conditions: [{type: Scheduling, status: "False", reason: ScheduleInvalid}]}}
steps:
- when:
  - merge: {apiVersion: ops.crossplane.io/v1alpha1, kind: CronOperation, metadata: {name: ID}, spec: {schedule: "@every 2s"}}
  then:
  - object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE}, data: {color: blue}}
  - object: {apiVersion: ops.crossplane.io/v1alpha1, kind: CronOperation, metadata: {name: ID}, status: {lastScheduleTime: ~any, lastSuccessfulTime: ~any, conditions: [{type: Scheduling, status: "True", reason: ScheduleActive}]}}
- when:
  - delete: {apiVersion: ops.crossplane.io/v1alpha1, kind: CronOperation, metadata: {name: ID}}
---
case: a WatchOperation runs for an existing object
contract: "WatchOperations: an Operation for each match, a finalizer and an immutable kind"
given:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: b-ID, namespace: NAMESPACE, labels: {app: ID}}}
- {apiVersion: ops.crossplane.io/v1alpha1, kind: WatchOperation, metadata: {name: ID}, spec: {watch: {apiVersion: v1, kind: ConfigMap, matchLabels: {app: ID}}, operationTemplate: {spec: {pipeline: [{step: one, functionRef: {name: FUNCTION}, input: {apiVersion: example.org/v1, kind: Input, desire: {a: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE}, data: {color: blue}}}}}}]}}}}
then:
- object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE}, data: {color: blue}}
- object: {apiVersion: ops.crossplane.io/v1alpha1, kind: WatchOperation, metadata: {name: ID, finalizers: [watchoperation.ops.crossplane.io]}, status: {watchingResources: 1, conditions: [{type: Watching, status: "True", reason: WatchActive}]}}
steps:
- when:
  - {merge: {apiVersion: ops.crossplane.io/v1alpha1, kind: WatchOperation, metadata: {name: ID}, spec: {watch: {kind: Secret}}}, wantError: immutable}
  - delete: {apiVersion: ops.crossplane.io/v1alpha1, kind: WatchOperation, metadata: {name: ID}}
  then:
  - notFound: {apiVersion: ops.crossplane.io/v1alpha1, kind: WatchOperation, metadata: {name: ID}}
---
case: an Operation's requirement with an empty name matches nothing
contract: "Requirements: a selector by name yields at most that object"
given:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE}}
- {apiVersion: ops.crossplane.io/v1alpha1, kind: Operation, metadata: {name: ID}, spec: {pipeline: [{step: one, functionRef: {name: FUNCTION}, input: {apiVersion: example.org/v1, kind: Input, require: {unset: {apiVersion: v1, kind: ConfigMap, namespace: NAMESPACE, name: ""}}, show: {fields: "requiredResources.unset.#"}}}]}}
then:
- object: {apiVersion: ops.crossplane.io/v1alpha1, kind: Operation, metadata: {name: ID}, status: {conditions: [{type: Succeeded, status: "True"}], pipeline: [{step: one, output: {fields: 0}}]}}
