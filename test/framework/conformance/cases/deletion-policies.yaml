case: an XR records its deletion policy even if the pipeline fails
contract: "Deletion policy: recorded before composing; an enum without a default"
inCrossplane: Deletion policies need version 2.5 and --enable-function-controlled-deletion.
composition: {metadata: {annotations: {crosswatch.io/deletion-grace-period: 0s}}, spec: {deletionPolicy: Pipeline}}
pipeline: [{results: [{severity: fatal, message: broken}]}]
then:
- xr: {status: {conditions: [{type: Synced, status: "False"}]}}
- xr: {status: {crossplane: {deletionPolicy: Pipeline}}}
steps:
- when:
  - pipeline: [{status: {crossplane: {deletionPolicy: Background}}}]
  then:
  - xr: {status: {conditions: [{type: Ready, status: "True"}]}}
  - xr: {status: {crossplane: {deletionPolicy: Pipeline}}}
- when:
  - {merge: {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: ID}, spec: {deletionPolicy: Orphan}}, wantError: Unsupported value}
  - merge: {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: ID}, spec: {deletionPolicy: null}}
  then:
  - object: {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: ID}, spec: {deletionPolicy: ~absent}}
  - xr: {status: {crossplane: {deletionPolicy: Background}}}
---
case: the Background policy does not wait for the resources
contract: "Deletion policy: Background leaves the resources to the garbage collector"
inCrossplane: Deletion policies need version 2.5 and --enable-function-controlled-deletion.
composition: {metadata: {annotations: {crosswatch.io/deletion-grace-period: 0s}}, spec: {deletionPolicy: Background}}
pipeline: [{desire: {a: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE}}}}}]
then:
- xr: {status: {conditions: [{type: Ready, status: "True"}]}}
- xr: {status: {crossplane: {deletionPolicy: Background}}}
steps:
- when:
  - merge: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE, finalizers: [example.org/hold]}}
  - delete: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: ID, namespace: NAMESPACE}}
  then:
  - notFound: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: ID, namespace: NAMESPACE}}
  - object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE, deletionTimestamp: ~any}}
- when:
  - merge: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE, finalizers: null}}
  then:
  - notFound: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE}}
---
case: a LegacyCluster XR has no deletion policy
contract: "Deletion policy: LegacyCluster XRs record nothing, and no record means Background"
inCrossplane: Deletion policies need version 2.5 and --enable-function-controlled-deletion.
kind: LegacyWidget
composition: {metadata: {annotations: {crosswatch.io/deletion-grace-period: 0s}}, spec: {deletionPolicy: Pipeline}}
pipeline: [{desire: {a: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE}}}}}]
then:
- xr: {status: {conditions: [{type: Ready, status: "True"}]}}
- xr: {status: {crossplane: ~absent}}
steps:
- when:
  - delete: {apiVersion: conformance.example.org/v1, kind: LegacyWidget, metadata: {name: ID}}
  then:
  - notFound: {apiVersion: conformance.example.org/v1, kind: LegacyWidget, metadata: {name: ID}}
  - notFound: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE}}
---
case: the Foreground policy waits for the resources that the XR controls
contract: "Deletion policy: Foreground follows the record, and runs no pipeline"
inCrossplane: Deletion policies need version 2.5 and --enable-function-controlled-deletion.
composition: {metadata: {annotations: {crosswatch.io/deletion-grace-period: 0s}}, spec: {deletionPolicy: Foreground}}
pipeline: [{desire: {a: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE}}}, b: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: NAMESPACE}}}}}]
then:
- xr: {status: {conditions: [{type: Ready, status: "True"}]}}
- xr: {status: {crossplane: {deletionPolicy: Foreground}}}
steps:
- when:
  - delete: {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: ID}}
  then:
  - xr: {status: {conditions: [{type: Synced, status: "False"}]}}
- when:
  - merge: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE, finalizers: [example.org/hold]}}
  - merge: {apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: NAMESPACE, ownerReferences: null}}
  - delete: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: ID, namespace: NAMESPACE}}
  then:
  - object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE, deletionTimestamp: ~any}}
  - xr: {status: {conditions: [{type: Ready, status: "False", reason: Deleting}, {type: Synced, status: "True"}]}}
- when:
  - merge: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE, finalizers: null}}
  then:
  - notFound: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: ID, namespace: NAMESPACE}}
  - object: {apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: NAMESPACE, deletionTimestamp: ~absent}}
---
case: the Pipeline policy runs the pipeline until nothing is left
contract: "Deletion policy: Pipeline creates and deletes resources for a deleting XR"
inCrossplane: Deletion policies need version 2.5 and --enable-function-controlled-deletion.
composition: {metadata: {annotations: {crosswatch.io/deletion-grace-period: 0s}}, spec: {deletionPolicy: Pipeline}}
pipeline: [{desire: {a: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE}}}}, show: {deleted: observed.composite.resource.metadata.deletionTimestamp}}]
then:
- xr: {status: {conditions: [{type: Ready, status: "True"}]}}
steps:
- when:
  - merge: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE, finalizers: [example.org/hold]}}
  - delete: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: ID, namespace: NAMESPACE}}
  then:
  - xr: {status: {shown: {deleted: /Z$/}}}
  - xr: {status: {conditions: [{type: Ready, status: "False", reason: Deleting}]}}
  - object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE, deletionTimestamp: ~absent}}
- when:
  - pipeline: [{desire: {b: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: NAMESPACE}}}}}]
  then:
  - object: {apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: NAMESPACE, deletionTimestamp: ~absent}}
  - object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE, deletionTimestamp: ~any}}
- when:
  - pipeline: [{}]
  then:
  - notFound: {apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: NAMESPACE}}
  - xr: {status: {conditions: [{type: Ready, status: "False", reason: Deleting}]}}
- when:
  - merge: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE, finalizers: null}}
  then:
  - notFound: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: ID, namespace: NAMESPACE}}
---
case: a new deletion policy releases an XR that a failing pipeline holds
contract: "Deletion policy: a failure holds the XR, which records a new policy even if the pipeline is invalid"
inCrossplane: Deletion policies need version 2.5 and --enable-function-controlled-deletion.
composition: {metadata: {annotations: {crosswatch.io/deletion-grace-period: 0s}}, spec: {deletionPolicy: Pipeline}}
pipeline: [{desire: {a: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE}}}}}]
then:
- xr: {status: {conditions: [{type: Ready, status: "True"}]}}
steps:
- when:
  - delete: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: ID, namespace: NAMESPACE}}
  - pipeline: [{results: [{severity: fatal, message: broken}]}]
  then:
  - xr: {status: {conditions: [{type: Ready, status: "False", reason: Deleting}, {type: Synced, status: "False"}]}}
  - object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE, deletionTimestamp: ~absent}}
- when:
  - xr: {spec: {crossplane: {compositionUpdatePolicy: Manual, compositionRevisionRef: {name: missing}}}}
  then:
  - xr: {status: {conditions: [{type: Synced, status: "False", message: /cannot find revision/}]}}
  - object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE, deletionTimestamp: ~absent}}
- when:
  - merge: {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: ID}, spec: {deletionPolicy: Foreground, pipeline: [{step: run, functionRef: {name: missing}}]}}
  - xr: {spec: {crossplane: {compositionUpdatePolicy: Automatic}}}
  then:
  - notFound: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: ID, namespace: NAMESPACE}}
  - notFound: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE}}
