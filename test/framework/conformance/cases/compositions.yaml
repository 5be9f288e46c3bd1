case: an XR references its Composition and revision
contract: "Composition selection: written to compositionRef and compositionRevisionRef; a revision is named <composition>-<first 7 of hash>"
pipeline: [{status: {note: one}}]
then:
- xr: {spec: {crossplane: {compositionRef: {name: ID}, compositionRevisionRef: {name: "/^ID-[0-9a-f]{7}$/"}}}, status: {note: one}}
---
case: an XR follows the newest revision
contract: "Composition selection: update policy Automatic: the newest revision; a new revision enqueues the XRs that follow it"
pipeline: [{status: {note: one}}]
then:
- xr: {status: {note: one}}
steps:
- when:
  - pipeline: [{status: {note: two}}]
  then:
  - xr: {status: {note: two}}
---
case: an XR follows a reverted Composition
contract: "CompositionRevision: a Composition that returns to an earlier content raises that revision's number again"
pipeline: [{status: {note: one}}]
then:
- xr: {status: {note: one}}
steps:
- when:
  - pipeline: [{status: {note: two}}]
  then:
  - xr: {status: {note: two}}
- when:
  - pipeline: [{status: {note: one}}]
  then:
  - xr: {status: {note: one}}
---
case: an XR with the Manual policy stays on its revision
contract: "Composition selection: Manual: the referenced revision"
pipeline: [{status: {note: one}, show: {seen: observed.composite.resource.metadata.annotations.seen}}]
xr: {spec: {crossplane: {compositionUpdatePolicy: Manual}}}
then:
- xr: {status: {note: one}, spec: {crossplane: {compositionRevisionRef: {name: "/./"}}}}
steps:
- when:
  - pipeline: [{status: {note: two}}]
  - xr: {metadata: {annotations: {seen: again}}}
  then:
  - xr: {status: {note: one, shown: {seen: again}}}
---
case: a new XR with the Manual policy starts on the newest revision
contract: "Composition selection: Manual: the referenced revision, or the newest if there is no reference"
pipeline: [{status: {note: newest}}]
xr: {spec: {crossplane: {compositionUpdatePolicy: Manual}}}
then:
- xr: {status: {note: newest}}
---
case: an XR follows the revisions that it selects
contract: "Composition selection: the newest revision matching compositionRevisionSelector"
composition: {metadata: {labels: {channel: stable}}}
pipeline: [{status: {note: one}, show: {seen: observed.composite.resource.metadata.annotations.seen}}]
xr: {spec: {crossplane: {compositionRevisionSelector: {matchLabels: {channel: stable}}}}}
then:
- xr: {status: {note: one}}
steps:
- when:
  - merge: {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: ID, labels: {channel: beta}}, spec: {pipeline: [{step: step-1, functionRef: {name: FUNCTION}, input: {apiVersion: conformance.example.org/v1, kind: Script, status: {note: two}}}]}}
  - xr: {metadata: {annotations: {seen: again}}}
  then:
  - xr: {status: {note: one, shown: {seen: again}}}
- when:
  - xr: {spec: {crossplane: {compositionRevisionSelector: {matchLabels: {channel: beta}}}}}
  then:
  - xr: {status: {note: two}}
---
case: an XR selects a Composition by labels
contract: "Composition selection: any compatible Composition matching compositionSelector; the choice is written to compositionRef"
composition: {metadata: {labels: {for: ID}}}
pipeline: [{status: {note: selected}}]
xr: {spec: {crossplane: {compositionRef: ~absent, compositionSelector: {matchLabels: {for: ID}}}}}
then:
- xr: {spec: {crossplane: {compositionRef: {name: ID}}}, status: {note: selected}}
---
case: an XR waits for a Composition that it selects
contract: "Composition selection: any compatible Composition matching compositionSelector"
pipeline: [{status: {note: late}}]
xr: {spec: {crossplane: {compositionRef: ~absent, compositionSelector: {matchLabels: {for: ID}}}}}
then:
- xr: {status: {conditions: [{type: Synced, status: "False", message: /Composition/}]}}
steps:
- when:
  - merge: {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: ID, labels: {for: ID}}}
  then:
  - xr: {status: {note: late, conditions: [{type: Synced, status: "True"}]}}
---
case: the default Composition applies to XRs without a reference
contract: "Composition selection: the XRD's default, if the XR has no selector"
given:
- {apiVersion: apiextensions.crossplane.io/v2, kind: CompositeResourceDefinition, metadata: {name: IDs.conformance.example.org}, spec: {group: conformance.example.org, names: {kind: Kind-ID, plural: IDs}, defaultCompositionRef: {name: ID}, versions: [{name: v1, served: true, referenceable: true, schema: {openAPIV3Schema: {type: object, properties: {status: {type: object, properties: {note: {type: string}}}}}}}]}}
- {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: ID}, spec: {compositeTypeRef: {apiVersion: conformance.example.org/v1, kind: Kind-ID}, mode: Pipeline, pipeline: [{step: one, functionRef: {name: FUNCTION}, input: {apiVersion: conformance.example.org/v1, kind: Script, status: {note: default}}}]}}
then:
- object: {apiVersion: apiextensions.crossplane.io/v1, kind: CompositeResourceDefinition, metadata: {name: IDs.conformance.example.org}, status: {conditions: [{type: Established, status: "True"}]}}
steps:
- when:
  - apply: {apiVersion: conformance.example.org/v1, kind: Kind-ID, metadata: {name: one, namespace: NAMESPACE}, spec: {}}
  then:
  - object: {apiVersion: conformance.example.org/v1, kind: Kind-ID, metadata: {name: one, namespace: NAMESPACE}, spec: {crossplane: {compositionRef: {name: ID}}}, status: {note: default}}
---
case: the enforced Composition overrides the reference of an XR
contract: "Composition selection: enforced composition of the XRD > the XR's compositionRef"
given:
- {apiVersion: apiextensions.crossplane.io/v2, kind: CompositeResourceDefinition, metadata: {name: IDs.conformance.example.org}, spec: {group: conformance.example.org, names: {kind: Kind-ID, plural: IDs}, enforcedCompositionRef: {name: ID}, versions: [{name: v1, served: true, referenceable: true, schema: {openAPIV3Schema: {type: object, properties: {status: {type: object, properties: {note: {type: string}}}}}}}]}}
- {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: ID}, spec: {compositeTypeRef: {apiVersion: conformance.example.org/v1, kind: Kind-ID}, mode: Pipeline, pipeline: [{step: one, functionRef: {name: FUNCTION}, input: {apiVersion: conformance.example.org/v1, kind: Script, status: {note: enforced}}}]}}
then:
- object: {apiVersion: apiextensions.crossplane.io/v1, kind: CompositeResourceDefinition, metadata: {name: IDs.conformance.example.org}, status: {conditions: [{type: Established, status: "True"}]}}
steps:
- when:
  - apply: {apiVersion: conformance.example.org/v1, kind: Kind-ID, metadata: {name: one, namespace: NAMESPACE}, spec: {crossplane: {compositionRef: {name: another}}}}
  then:
  - object: {apiVersion: conformance.example.org/v1, kind: Kind-ID, metadata: {name: one, namespace: NAMESPACE}, status: {note: enforced}}
---
case: an XR reports a missing Composition and recovers when it is created
contract: "Composition selection: the XR's compositionRef"
pipeline: [{status: {note: here}}]
xr: {spec: {crossplane: {compositionRef: {name: later-ID}}}}
then:
- xr: {status: {conditions: [{type: Synced, status: "False", reason: ReconcileError, message: /later-ID/}]}}
steps:
- when:
  - apply: {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: later-ID}, spec: {compositeTypeRef: {apiVersion: conformance.example.org/v1, kind: Widget}, mode: Pipeline, pipeline: [{step: one, functionRef: {name: FUNCTION}, input: {apiVersion: conformance.example.org/v1, kind: Script, status: {note: later}}}]}}
  then:
  - xr: {status: {note: later, conditions: [{type: Synced, status: "True"}]}}
---
case: a Composition of another kind is not used
contract: "Composition selection: compatible Compositions"
given:
- {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: other-ID}, spec: {compositeTypeRef: {apiVersion: conformance.example.org/v1, kind: ClusterWidget}, mode: Pipeline, pipeline: [{step: one, functionRef: {name: FUNCTION}}]}}
pipeline: [{status: {note: here}}]
xr: {spec: {crossplane: {compositionRef: {name: other-ID}}}}
then:
- xr: {status: {note: ~absent, conditions: [{type: Synced, status: "False", reason: ReconcileError}]}}
---
case: compositeTypeRef is immutable
contract: "Composition: compositeTypeRef (immutable)"
pipeline: [{status: {note: one}}]
steps:
- when:
  - {merge: {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: ID}, spec: {compositeTypeRef: {kind: ClusterWidget}}}, wantError: immutable}
---
case: step names must be unique
contract: "Composition: pipeline, step unique"
steps:
- when:
  - {apply: {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: ID}, spec: {compositeTypeRef: {apiVersion: conformance.example.org/v1, kind: Widget}, pipeline: [{step: one, functionRef: {name: FUNCTION}}, {step: one, functionRef: {name: FUNCTION}}]}}, wantError: duplicate}
---
case: switching Compositions preserves the resources that both compose
contract: "Composed resources: names are stable for the same XR and resource name; resources that are no longer desired are deleted"
given:
- {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: other-ID}, spec: {compositeTypeRef: {apiVersion: conformance.example.org/v1, kind: Widget}, mode: Pipeline, pipeline: [{step: one, functionRef: {name: FUNCTION}, input: {apiVersion: conformance.example.org/v1, kind: Script, desire: {both: {object: {apiVersion: v1, kind: ConfigMap, data: {from: other}}}}, show: {name: observed.resources.both.resource.metadata.name}}}]}}
pipeline: [{desire: {both: {object: {apiVersion: v1, kind: ConfigMap, data: {from: first}}}, first: {object: {apiVersion: v1, kind: ConfigMap}}}}]
then:
- {composed: both, is: {data: {from: first}}}
- {composed: first, is: {}}
steps:
- when:
  - xr: {spec: {crossplane: {compositionRef: {name: other-ID}}}}
  then:
  - {composed: both, is: {data: {from: other}}}
  - uncomposed: first
---
case: a Composition must use Pipeline mode
contract: "Composition: only mode: Pipeline exists"
steps:
- when:
  - {apply: {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: ID}, spec: {compositeTypeRef: {apiVersion: conformance.example.org/v1, kind: Widget}, mode: Resources, pipeline: [{step: one, functionRef: {name: FUNCTION}}]}}, wantError: mode}
  - {apply: {apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: ID}, spec: {compositeTypeRef: {apiVersion: conformance.example.org/v1, kind: Widget}, mode: Pipeline, pipeline: []}}, wantError: pipeline}
