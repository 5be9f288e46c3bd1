case: an XR gets its label and finalizer
contract: "XR: label crossplane.io/composite set to the XR's name if absent; finalizer composite.apiextensions.crossplane.io"
pipeline: [{}]
then:
- xr: {metadata: {labels: {crossplane.io/composite: ID}, finalizers: [composite.apiextensions.crossplane.io]}}
---
case: an existing composite label is preserved and propagated
contract: "XR: everything it composes gets the value of that label"
pipeline: [{desire: {one: {object: {apiVersion: v1, kind: ConfigMap}}}}]
xr: {metadata: {labels: {crossplane.io/composite: root}}}
then:
- xr: {metadata: {labels: {crossplane.io/composite: root}}}
- {composed: one, is: {metadata: {name: "/^root-[0-9a-f]{12}$/", labels: {crossplane.io/composite: root}}}}
---
case: an XR is Synced and Ready
contract: "XR: conditions Synced (ReconcileSuccess), Ready (Available)"
pipeline: [{desire: {one: {object: {apiVersion: v1, kind: ConfigMap}}}}]
then:
- xr: {status: {conditions: [{type: Synced, status: "True", reason: ReconcileSuccess, observedGeneration: "~any"}, {type: Ready, status: "True", reason: Available}]}}
---
case: an XR is not Ready until all composed resources are ready
contract: "Composed resources: the XR is Ready when every desired resource is"
pipeline: [{desire: {one: {object: {apiVersion: v1, kind: ConfigMap}}, two: {object: {apiVersion: v1, kind: ConfigMap}, ready: false}}}]
then:
- xr: {status: {conditions: [{type: Synced, status: "True"}, {type: Ready, status: "False", reason: Creating, message: /two/}]}}
steps:
- when:
  - pipeline: [{desire: {one: {object: {apiVersion: v1, kind: ConfigMap}}, two: {object: {apiVersion: v1, kind: ConfigMap}}}}]
  then:
  - xr: {status: {conditions: [{type: Ready, status: "True"}]}}
---
case: a pipeline can mark an XR ready despite unready resources
contract: "Composed resources: the pipeline can override the readiness of the XR"
pipeline: [{ready: true, desire: {one: {object: {apiVersion: v1, kind: ConfigMap}, ready: false}}}]
then:
- xr: {status: {conditions: [{type: Ready, status: "True", reason: Available}]}}
---
case: a pipeline can mark an XR unready despite ready resources
contract: "Composed resources: the pipeline can override the readiness of the XR"
pipeline: [{ready: false, desire: {one: {object: {apiVersion: v1, kind: ConfigMap}}}}]
then:
- {composed: one, is: {}}
- xr: {status: {conditions: [{type: Synced, status: "True"}, {type: Ready, status: "False"}]}}
---
case: a paused XR is not reconciled until it is resumed
contract: "XR: annotation crossplane.io/paused pauses; condition Synced (ReconcilePaused)"
pipeline: [{status: {note: one}}]
xr: {metadata: {annotations: {crossplane.io/paused: "true"}}}
then:
- xr: {status: {note: ~absent, conditions: [{type: Synced, status: "False", reason: ReconcilePaused}]}}
steps:
- when:
  - xr: {metadata: {annotations: {crossplane.io/paused: null}}}
  then:
  - xr: {status: {note: one, conditions: [{type: Synced, status: "True", reason: ReconcileSuccess}]}}
---
case: a reconcile can be requested, and is acknowledged
contract: "XR: crossplane.io/reconcile-requested-at: <token>, acknowledged in status.lastHandledReconcileAt"
inCrossplane: Crossplane omits the field from the schema, so it is pruned
pipeline: [{status: {note: one}}]
xr: {metadata: {annotations: {crossplane.io/reconcile-requested-at: first}}}
then:
- xr: {status: {lastHandledReconcileAt: first}}
steps:
- when:
  - xr: {metadata: {annotations: {crossplane.io/reconcile-requested-at: second}}}
  then:
  - xr: {status: {lastHandledReconcileAt: second}}
---
case: deleting an XR deletes its composed resources
contract: "XR: when an XR is being deleted no function runs: the finalizer is removed and composed resources are garbage collected"
pipeline: [{desire: {one: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: one-ID}}}}}]
then:
- {composed: one, is: {}}
steps:
- when:
  - delete: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: ID, namespace: NAMESPACE}}
  then:
  - notFound: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: ID, namespace: NAMESPACE}}
  - notFound: {apiVersion: v1, kind: ConfigMap, metadata: {name: one-ID, namespace: NAMESPACE}}
---
case: an XR can be deleted when its function is missing
contract: "XR: when an XR is being deleted no function runs"
pipeline: [{step: {functionRef: {name: missing-ID}}}]
then:
- xr: {status: {conditions: [{type: Synced, status: "False", message: /missing-ID/}]}}
steps:
- when:
  - delete: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: ID, namespace: NAMESPACE}}
  then:
  - notFound: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: ID, namespace: NAMESPACE}}
---
case: a status field that functions no longer set is removed
contract: "XR: the desired status is applied; omitted fields are removed"
pipeline: [{status: {note: one, other: two}}]
then:
- xr: {status: {note: one, other: two}}
steps:
- when:
  - pipeline: [{status: {note: one}}]
  then:
  - xr: {status: {note: one, other: ~absent}}
---
case: a status field of another manager is preserved
contract: "XR: status is merged by server-side apply"
pipeline: [{status: {note: one}}]
then:
- xr: {status: {note: one}}
steps:
- when:
  - status: {other: external}
  - pipeline: [{status: {note: two}}]
  then:
  - xr: {status: {note: two, other: external}}
---
case: a LegacyCluster XR has the Crossplane fields directly in spec
contract: "Crossplane fields: LegacyCluster directly in spec"
kind: LegacyWidget
pipeline: [{desire: {one: {object: {apiVersion: v1, kind: ConfigMap, metadata: {namespace: NAMESPACE}}}}}]
then:
- xr: {spec: {compositionRef: {name: ID}, compositionRevisionRef: {name: "/^ID-/"}, resourceRefs: [{apiVersion: v1, kind: ConfigMap, namespace: NAMESPACE, name: "/^ID-/"}], crossplane: ~absent}}
---
case: a LegacyCluster XR publishes the connection details that its XRD lists
contract: "XRD, legacy only: connectionSecretKeys; writeConnectionSecretToRef"
kind: LegacyWidget
pipeline: [{connection: {user: ann, password: secret}}]
xr: {spec: {writeConnectionSecretToRef: {namespace: NAMESPACE, name: details}}}
then:
- object: {apiVersion: v1, kind: Secret, type: connection.crossplane.io/v1alpha1, metadata: {name: details, namespace: NAMESPACE, ownerReferences: [{kind: LegacyWidget, name: ID, controller: true}]}, data: {user: YW5u, password: ~absent}}
- xr: {status: {connectionDetails: {lastPublishedTime: "~any"}}}
---
case: connection details are not written to an unrelated Secret
contract: "XR, legacy only: writeConnectionSecretToRef"
kind: LegacyWidget
given:
- {apiVersion: v1, kind: Secret, metadata: {name: theirs, namespace: NAMESPACE}, data: {user: Ym9i}}
pipeline: [{connection: {user: ann}}]
xr: {spec: {writeConnectionSecretToRef: {namespace: NAMESPACE, name: theirs}}}
then:
- xr: {status: {conditions: [{type: Synced, status: "False", message: "/[Ss]ecret/"}]}}
- object: {apiVersion: v1, kind: Secret, metadata: {name: theirs, namespace: NAMESPACE, ownerReferences: ~absent}, data: {user: Ym9i}}
---
case: desired XR fields outside status are ignored
contract: "Composed resources: only the status, readiness and connection details of the desired XR are used"
pipeline: [{status: {note: one}, composite: {metadata: {labels: {made: up}}, spec: {made: up}}}]
then:
- xr: {metadata: {labels: {made: ~absent}}, spec: {made: ~absent}, status: {note: one}}
