case: a Secret composed with stringData is repaired
contract: "Composed resources: server-side apply, forced"
pipeline: [{desire: {one: {object: {apiVersion: v1, kind: Secret, metadata: {name: login}, stringData: {pw: right}, data: {pw: b3RoZXI=, user: YW5u}}}}}]
then:
- {composed: one, is: {data: {pw: cmlnaHQ=, user: YW5u}}}
steps:
- when:
  - pipeline: [{status: {note: two}, desire: {one: {object: {apiVersion: v1, kind: Secret, metadata: {name: login}, stringData: {pw: right}}}}}]
  then:
  - xr: {status: {note: two}}
- when:
  - merge: {apiVersion: v1, kind: Secret, metadata: {name: login, namespace: NAMESPACE}, data: {pw: d3Jvbmc=}}
  then:
  - {composed: one, is: {data: {pw: cmlnaHQ=}}}
- when:
  - merge: {apiVersion: v1, kind: Secret, metadata: {name: login, namespace: NAMESPACE}, data: {pw: null}}
  then:
  - {composed: one, is: {data: {pw: cmlnaHQ=}}}
---
case: a key that leaves stringData stays
contract: "Composed resources: server-side apply, forced"
pipeline: [{desire: {one: {object: {apiVersion: v1, kind: Secret, stringData: {pw: right, old: ann}}}}}]
then:
- {composed: one, is: {data: {pw: cmlnaHQ=, old: YW5u}}}
steps:
- when:
  - pipeline: [{desire: {one: {object: {apiVersion: v1, kind: Secret, stringData: {pw: wrong}}}}}]
  then:
  - {composed: one, is: {data: {pw: d3Jvbmc=, old: YW5u}}}
---
case: a map in the status is emptied
contract: "XR: the desired status is applied; omitted fields are removed"
inCrossplane: the API server rejects Crossplane's apply
pipeline: [{status: {note: one, shown: {a: x}}}]
then:
- xr: {status: {shown: {a: x}}}
steps:
- when:
  # The step has a new name, or applying the Composition would turn the empty map into null.
  - pipeline: [{step: {step: emptied}, status: {note: two, shown: {}}}]
  then:
  - xr: {status: {note: two, shown: {a: ~absent}, conditions: [{type: Synced, status: "True"}]}}
---
case: a function receives the connection details of a LegacyCluster XR
contract: "The function contract: observed.composite.connection_details"
kind: LegacyWidget
pipeline: [{connection: {user: ann}, show: {user: observed.composite.connectionDetails.user}}]
xr: {spec: {writeConnectionSecretToRef: {namespace: NAMESPACE, name: details}}}
then:
- xr: {status: {shown: {user: YW5u}}}
---
case: a function does not receive an unrelated Secret as connection details
contract: "The function contract: observed.composite.connection_details"
inCrossplane: Crossplane sends any Secret that the XR names
kind: LegacyWidget
given:
- {apiVersion: v1, kind: Secret, metadata: {name: unrelated, namespace: NAMESPACE}, data: {user: Ym9i}}
pipeline: [{show: {user: observed.composite.connectionDetails.user}}]
xr: {spec: {writeConnectionSecretToRef: {namespace: NAMESPACE, name: unrelated}}}
then:
- xr: {status: {shown: {user: none}}}
---
case: an XR that waits for a finalizer is not Ready
contract: "XR: condition Ready (Deleting)"
pipeline: [{status: {note: one}}]
xr: {metadata: {finalizers: [example.org/hold]}}
then:
- xr: {status: {conditions: [{type: Ready, status: "True"}]}}
steps:
- when:
  - delete: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: ID, namespace: NAMESPACE}}
  then:
  - xr: {status: {note: one, conditions: [{type: Ready, status: "False", reason: Deleting}]}}
- when:
  - xr: {metadata: {finalizers: null}}
  then:
  - notFound: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: ID, namespace: NAMESPACE}}
---
case: generateName is the prefix of a derived name
contract: "Composed resources: without a name one is derived"
pipeline:
- desire:
    one: {object: {apiVersion: v1, kind: ConfigMap}}
    two: {object: {apiVersion: v1, kind: ConfigMap, metadata: {generateName: db-}}}
    three: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: ID-named}}}
then:
- {composed: one, is: {metadata: {generateName: ID-}}}
- {composed: two, is: {metadata: {generateName: db-, name: "/^db-[0-9a-f]{12}$/"}}}
- {composed: three, is: {metadata: {generateName: ~absent}}}
---
case: a healthy XR is Responsive
contract: "XR: condition Responsive (WatchCircuitClosed)"
pipeline: [{}]
then:
- xr: {status: {conditions: [{type: Responsive, status: "True", reason: WatchCircuitClosed}]}}
---
case: a custom condition in the desired status is set
contract: "Composed resources: only the status, readiness and connection details of the desired XR are used"
pipeline: [{status: {conditions: [{type: Migrated, status: "True", reason: Done, lastTransitionTime: "2026-01-01T00:00:00Z"}]}}]
then:
- xr: {status: {conditions: [{type: Migrated, status: "True", reason: Done}, {type: Ready, status: "True"}]}}
---
case: an invalid update of a ready resource leaves the XR Ready
contract: "Composed resources: an invalid resource causes a warning and Synced False"
pipeline: [{desire: {one: {object: {apiVersion: v1, kind: ConfigMap, data: {valid: x}}}}}]
then:
- xr: {status: {conditions: [{type: Ready, status: "True"}]}}
steps:
- when:
  - pipeline: [{status: {note: two}, desire: {one: {object: {apiVersion: v1, kind: ConfigMap, data: {"not valid": x}}}}}]
  then:
  - xr: {status: {note: two, conditions: [{type: Synced, status: "False"}, {type: Ready, status: "True"}]}}
---
case: a referenced name is not reused without approval
contract: "Composed resources: references are persisted to resourceRefs before anything is created"
inCrossplane: Crossplane derives a new name
pipeline: [{desire: {one: {object: {apiVersion: v1, kind: ConfigMap}}}}]
xr: {spec: {crossplane: {resourceRefs: [{apiVersion: v1, kind: ConfigMap, name: ID-0123456789ab}]}}}
then:
- xr: {status: {conditions: [{type: Synced, status: "False", message: /approve-restore/}]}}
- notFound: {apiVersion: v1, kind: ConfigMap, metadata: {name: ID-0123456789ab, namespace: NAMESPACE}}
---
case: a restored XR waits if its references are ambiguous
contract: "Composed resources: references are persisted to resourceRefs before anything is created"
inCrossplane: Crossplane derives new names
pipeline: [{desire: {one: {object: {apiVersion: v1, kind: ConfigMap}}, two: {object: {apiVersion: v1, kind: ConfigMap}}}}]
xr: {spec: {crossplane: {resourceRefs: [{apiVersion: v1, kind: ConfigMap, name: ID-aaaaaaaaaaaa}, {apiVersion: v1, kind: ConfigMap, name: ID-bbbbbbbbbbbb}]}}}
then:
- xr: {status: {conditions: [{type: Synced, status: "False", message: /approve-restore/}]}}
steps:
- when:
  - merge: {apiVersion: apiextensions.crossplane.io/v2, kind: CompositeResourceDefinition, metadata: {name: widgets.conformance.example.org, annotations: {crosswatch.io/approve-restore: NAMESPACE}}}
  then:
  - xr: {status: {conditions: [{type: Synced, status: "False", message: /restore the referenced objects/}]}}
- when:
  - apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: ID-aaaaaaaaaaaa, namespace: NAMESPACE, labels: {crossplane.io/composite: ID}, annotations: {crossplane.io/composition-resource-name: two}}}
  then:
  - {composed: one, is: {metadata: {name: ID-bbbbbbbbbbbb}}}
  - {composed: two, is: {metadata: {name: ID-aaaaaaaaaaaa, ownerReferences: [{name: ID}]}}}
---
case: an error about a Secret gives the path and not the value
contract: "Composed resources: an invalid resource causes a warning and Synced False"
inCrossplane: Crossplane reports the API server's message, which contains the value
pipeline: [{desire: {one: {object: {apiVersion: v1, kind: Secret, metadata: {name: login}, stringData: {pin: 1234}}}}}]
then:
- xr: {status: {conditions: [{type: Synced, status: "False", message: '/login\D*stringData.pin\D*$/'}]}}
