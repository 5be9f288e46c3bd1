case: the root cause is reported despite subsequent errors
contract: "Composed resources: an invalid resource causes a warning and Synced False for that resource; other resources are still applied"
inCrossplane: Crossplane reports the first error, which may not be the root cause
kind: ClusterWidget
pipeline: [{desire: {a-first: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: first, namespace: made-ID}}}, space: {object: {apiVersion: v1, kind: Namespace, metadata: {name: made-ID, labels: {wrong: "a b"}}}}, z-last: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: last, namespace: made-ID}}}, independent: {object: {apiVersion: v1, kind: ConfigMap, metadata: {namespace: NAMESPACE}}}}}]
then:
- {composed: independent, is: {}}
- event: {type: Warning, message: 'resource "space"'}
- xr: {status: {conditions: [{type: Synced, status: "False", message: "/resource \"space\".*a b/"}]}}
steps:
- when:
  - pipeline: [{desire: {a-first: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: first, namespace: made-ID}}}, space: {object: {apiVersion: v1, kind: Namespace, metadata: {name: made-ID}}}}}]
  then:
  - {composed: a-first, is: {}}
  - xr: {status: {conditions: [{type: Synced, status: "True"}]}}
---
case: recreating an XRD with another scope needs no restart
contract: "XRD: scope"
inCrossplane: Crossplane does not delete namespaced XRs, so the XRD waits for them
given:
- {apiVersion: apiextensions.crossplane.io/v2, kind: CompositeResourceDefinition, metadata: {name: IDs.conformance.example.org, annotations: {crosswatch.io/cascade-deletion: "true"}}, spec: {group: conformance.example.org, scope: Namespaced, names: {kind: Kind-ID, plural: IDs}, defaultCompositionRef: {name: ID}, versions: [{name: v1, served: true, referenceable: true, schema: {openAPIV3Schema: {type: object}}}]}}
- {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: ID}, spec: {compositeTypeRef: {apiVersion: conformance.example.org/v1, kind: Kind-ID}, mode: Pipeline, pipeline: [{step: one, functionRef: {name: FUNCTION}, input: {apiVersion: conformance.example.org/v1, kind: Script, desire: {one: {object: {apiVersion: v1, kind: ConfigMap, metadata: {namespace: NAMESPACE}}}}}}]}}
then:
- object: {apiVersion: apiextensions.crossplane.io/v1, kind: CompositeResourceDefinition, metadata: {name: IDs.conformance.example.org}, status: {conditions: [{type: Established, status: "True"}]}}
steps:
- when:
  - apply: {apiVersion: conformance.example.org/v1, kind: Kind-ID, metadata: {name: one, namespace: NAMESPACE}, spec: {}}
  then:
  - object: {apiVersion: conformance.example.org/v1, kind: Kind-ID, metadata: {name: one, namespace: NAMESPACE}, status: {conditions: [{type: Ready, status: "True"}]}}
- when:
  - delete: {apiVersion: apiextensions.crossplane.io/v1, kind: CompositeResourceDefinition, metadata: {name: IDs.conformance.example.org}}
  then:
  - notFound: {apiVersion: apiextensions.crossplane.io/v1, kind: CompositeResourceDefinition, metadata: {name: IDs.conformance.example.org}}
- when:
  - apply: {apiVersion: apiextensions.crossplane.io/v2, kind: CompositeResourceDefinition, metadata: {name: IDs.conformance.example.org}, spec: {group: conformance.example.org, scope: Cluster, names: {kind: Kind-ID, plural: IDs}, defaultCompositionRef: {name: ID}, versions: [{name: v1, served: true, referenceable: true, schema: {openAPIV3Schema: {type: object}}}]}}
  then:
  - object: {apiVersion: apiextensions.crossplane.io/v1, kind: CompositeResourceDefinition, metadata: {name: IDs.conformance.example.org}, status: {conditions: [{type: Established, status: "True"}]}}
- when:
  - apply: {apiVersion: conformance.example.org/v1, kind: Kind-ID, metadata: {name: again}, spec: {}}
  then:
  - object: {apiVersion: conformance.example.org/v1, kind: Kind-ID, metadata: {name: again}, spec: {crossplane: {resourceRefs: [{kind: ConfigMap, namespace: NAMESPACE}]}}, status: {conditions: [{type: Ready, status: "True"}]}}
---
case: XRs with the same name in two namespaces are independent
contract: "Composed resources: a namespaced XR composes only in its own namespace"
given:
- {apiVersion: v1, kind: Namespace, metadata: {name: other-ID}}
pipeline: [{desire: {one: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: one-ID}, data: {ours: right}}}}, show: {theirs: observed.resources.one.resource.data.theirs}}]
then:
- {composed: one, is: {data: {ours: right}}}
steps:
- when:
  - apply: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: ID, namespace: other-ID}, spec: {crossplane: {compositionRef: {name: ID}}}}
  then:
  - object: {apiVersion: v1, kind: ConfigMap, metadata: {name: one-ID, namespace: other-ID}, data: {ours: right}}
- when:
  - merge: {apiVersion: v1, kind: ConfigMap, metadata: {name: one-ID, namespace: other-ID}, data: {ours: wrong, theirs: new}}
  then:
  - object: {apiVersion: v1, kind: ConfigMap, metadata: {name: one-ID, namespace: other-ID}, data: {ours: right, theirs: new}}
  - object: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: ID, namespace: other-ID}, status: {shown: {theirs: new}}}
  - xr: {status: {shown: {theirs: none}}}
---
case: any desired resource name yields a valid and stable object name
contract: "Composed resources: a name is derived that is stable for the same XR and resource name; at most 63 characters"
pipeline: [{desire: {"A name, with! much ${that} no object/could be called, and that is far too long to be a part of any": {object: {apiVersion: v1, kind: ConfigMap, metadata: {labels: {wrong: "a b"}}}}}}]
then:
- xr: {status: {conditions: [{type: Synced, status: "False"}]}, spec: {crossplane: {resourceRefs: [{kind: ConfigMap, name: "/^ID-[0-9a-f]{12}$/"}]}}}
steps:
- when:
  - pipeline: [{desire: {"A name, with! much ${that} no object/could be called, and that is far too long to be a part of any": {object: {apiVersion: v1, kind: ConfigMap}}}}]
  then:
  - {composed: "A name, with! much ${that} no object/could be called, and that is far too long to be a part of any", is: {metadata: {name: "/^ID-[0-9a-f]{12}$/"}}}
---
case: a condition of another manager survives a failed reconcile
contract: "Behavior: conditions of other managers are preserved"
inCrossplane: Crossplane sets the condition to Unknown
pipeline: [{conditions: [{type: Ours, status: "true", reason: Done}]}]
then:
- xr: {status: {conditions: [{type: Ours, status: "True"}]}}
steps:
- when:
  - status: {conditions: [{type: Audited, status: "True", reason: Done, message: "", lastTransitionTime: "2026-01-01T00:00:00Z"}]}
  - pipeline: [{step: {functionRef: {name: missing-ID}}}]
  then:
  - xr: {status: {conditions: [{type: Synced, status: "False", message: /missing-ID/}, {type: Audited, status: "True", reason: Done}]}}
---
case: an XR recovers when its deleted Composition is recreated
contract: "Composition selection: the XR's compositionRef"
pipeline: [{desire: {one: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: one-ID}, data: {from: first}}}}}]
then:
- {composed: one, is: {data: {from: first}}}
steps:
- when:
  - delete: {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: ID}}
  then:
  - xr: {status: {conditions: [{type: Synced, status: "False", message: /Composition/}]}}
  - {composed: one, is: {data: {from: first}}}
- when:
  - pipeline: [{desire: {one: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: one-ID}, data: {from: second}}}}}]
  then:
  - {composed: one, is: {data: {from: second}}}
  - xr: {status: {conditions: [{type: Synced, status: "True"}]}}
---
case: a namespaced XR that would compose a cluster-scoped object composes nothing
contract: "Composed resources: a namespaced XR composes no cluster-scoped kinds"
pipeline: [{desire: {a: {object: {apiVersion: v1, kind: ConfigMap}}, b: {object: {apiVersion: v1, kind: Namespace, metadata: {name: made-ID}}}}}]
then:
- xr: {status: {conditions: [{type: Synced, status: "False", message: /cluster.scoped/}]}}
- uncomposed: a
- notFound: {apiVersion: v1, kind: Namespace, metadata: {name: made-ID}}
---
case: unpublished connection details are reported
contract: "XRD, legacy only: connection secrets; v2 XRs get none"
inCrossplane: Crossplane drops them silently
pipeline: [{connection: {user: ann}}]
then:
- event: {type: Warning, message: connection details}
- xr: {status: {conditions: [{type: Synced, status: "True"}]}}
---
case: a change to connectionSecretKeys takes effect
contract: "XRD, legacy only: connectionSecretKeys"
given:
- {apiVersion: apiextensions.crossplane.io/v1, kind: CompositeResourceDefinition, metadata: {name: IDs.conformance.example.org}, spec: {group: conformance.example.org, names: {kind: Kind-ID, plural: IDs}, connectionSecretKeys: [user], defaultCompositionRef: {name: ID}, versions: [{name: v1, served: true, referenceable: true, schema: {openAPIV3Schema: {type: object}}}]}}
- {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: ID}, spec: {compositeTypeRef: {apiVersion: conformance.example.org/v1, kind: Kind-ID}, mode: Pipeline, pipeline: [{step: one, functionRef: {name: FUNCTION}, input: {apiVersion: conformance.example.org/v1, kind: Script, connection: {user: ann, port: "80"}}}]}}
then:
- object: {apiVersion: apiextensions.crossplane.io/v1, kind: CompositeResourceDefinition, metadata: {name: IDs.conformance.example.org}, status: {conditions: [{type: Established, status: "True"}]}}
steps:
- when:
  - apply: {apiVersion: conformance.example.org/v1, kind: Kind-ID, metadata: {name: one-ID}, spec: {writeConnectionSecretToRef: {namespace: NAMESPACE, name: details}}}
  then:
  - object: {apiVersion: v1, kind: Secret, metadata: {name: details, namespace: NAMESPACE}, data: {user: YW5u, port: ~absent}}
- when:
  - merge: {apiVersion: apiextensions.crossplane.io/v1, kind: CompositeResourceDefinition, metadata: {name: IDs.conformance.example.org}, spec: {connectionSecretKeys: [port]}}
  then:
  - object: {apiVersion: v1, kind: Secret, metadata: {name: details, namespace: NAMESPACE}, data: {port: ODA=, user: YW5u}}
---
case: a nested XR that is no longer desired is deleted after its resources
contract: "Composed resources: an observed resource that no step desires is deleted (foreground)"
inCrossplane: Crossplane drops the reference without waiting for the deletion
given:
- {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: inner-ID}, spec: {compositeTypeRef: {apiVersion: conformance.example.org/v1, kind: Widget}, mode: Pipeline, pipeline: [{step: one, functionRef: {name: FUNCTION}, input: {apiVersion: conformance.example.org/v1, kind: Script, desire: {leaf: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: leaf-ID}}}}}}]}}
pipeline: [{desire: {inner: {object: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: inner-ID}, spec: {crossplane: {compositionRef: {name: inner-ID}}}}}}}]
then:
- object: {apiVersion: v1, kind: ConfigMap, metadata: {name: leaf-ID, namespace: NAMESPACE}}
steps:
- when:
  - merge: {apiVersion: v1, kind: ConfigMap, metadata: {name: leaf-ID, namespace: NAMESPACE, finalizers: [example.org/hold]}}
  - pipeline: [{status: {note: omitted}}]
  then:
  - object: {apiVersion: v1, kind: ConfigMap, metadata: {name: leaf-ID, namespace: NAMESPACE, deletionTimestamp: ~any}}
  # The note shows that the reconcile has already written the references.
  - xr: {status: {note: omitted}, spec: {crossplane: {resourceRefs: [{kind: Widget, name: inner-ID}]}}}
- when:
  - merge: {apiVersion: v1, kind: ConfigMap, metadata: {name: leaf-ID, namespace: NAMESPACE, finalizers: null}}
  then:
  - notFound: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: inner-ID, namespace: NAMESPACE}}
  - xr: {spec: {crossplane: {resourceRefs: []}}}
---
case: the scope of a kind is reported before a missing permission
contract: "Composed resources: a namespaced XR composes no cluster-scoped kinds"
pipeline: [{desire: {a: {object: {apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: made-ID}}}}}]
then:
- xr: {status: {conditions: [{type: Synced, status: "False", message: /cluster.scoped/}]}}
