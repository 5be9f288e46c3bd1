case: a CRD has the names and served versions of its XRD
contract: "XRD: versions[].served and names"
given:
- apiVersion: apiextensions.crossplane.io/v2
  kind: CompositeResourceDefinition
  metadata: {name: IDs.conformance.example.org}
  spec:
    group: conformance.example.org
    names: {kind: Kind-ID, plural: IDs, singular: one-ID, shortNames: [short-ID], categories: [databases]}
    versions:
    - {name: v1alpha1, served: false, referenceable: false, schema: {openAPIV3Schema: {type: object}}}
    - {name: v1, served: true, referenceable: true, schema: {openAPIV3Schema: {type: object}}}
then:
- object:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: IDs.conformance.example.org}
    spec:
      names: {kind: Kind-ID, plural: IDs, singular: one-ID, shortNames: [short-ID], categories: [databases]}
      versions: [{name: v1alpha1, served: false}, {name: v1, served: true}]
---
case: a Composition for another API version is not used
contract: "Composition: compositeTypeRef.apiVersion"
composition: {spec: {compositeTypeRef: {apiVersion: conformance.example.org/v2}}}
pipeline: [{status: {note: composed}}]
then:
- xr: {status: {note: ~absent, conditions: [{type: Synced, status: "False", message: "/[Cc]omposition/"}]}}
---
case: an event has the reason of the result and names the step
contract: "Result: reason; Composition: pipeline[].step"
pipeline: [{step: {step: check-quota}, results: [{severity: warning, reason: QuotaLow, message: nearly full}]}]
then:
- event: {type: Warning, reason: QuotaLow, message: check-quota}
---
case: a step receives the readiness, status and connection details that the previous step desired
contract: "RunFunctionRequest: desired"
pipeline:
- ready: false
  status: {note: first}
  connection: {user: ann}
  desire: {one: {object: {apiVersion: v1, kind: ConfigMap}, connection: {user: bob}}}
- show:
    note: desired.composite.resource.status.note
    ready: desired.composite.ready
    user: desired.composite.connectionDetails.user
    composedReady: desired.resources.one.ready
    composedUser: desired.resources.one.connectionDetails.user
then:
- xr: {status: {shown: {note: first, ready: READY_FALSE, user: YW5u, composedReady: READY_TRUE, composedUser: Ym9i}}}
---
case: every kind of requirement selects by name, labels and namespace
contract: "ResourceSelector in resources and extra_resources; Composition: requirements.requiredResources"
given:
- {apiVersion: v1, kind: Namespace, metadata: {name: other-ID}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: NAMESPACE, labels: {of: ID}}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: other-ID, labels: {of: ID}}}
pipeline:
- step:
    requirements:
      requiredResources:
      - {requirementName: named, apiVersion: v1, kind: ConfigMap, namespace: NAMESPACE, name: b}
      - {requirementName: labeled, apiVersion: v1, kind: ConfigMap, namespace: NAMESPACE, matchLabels: {of: ID}}
  show: {named: "requiredResources.named.items.#", labeled: "requiredResources.labeled.items.#"}
then:
- xr: {status: {shown: {named: 1, labeled: 1}}}
steps:
- when:
  - pipeline:
    - require: &selectors
        named: {apiVersion: v1, kind: ConfigMap, namespace: NAMESPACE, name: b}
        labeled: {apiVersion: v1, kind: ConfigMap, namespace: NAMESPACE, labels: {of: ID}}
      requireExtra: *selectors
      show:
        named: "requiredResources.named.items.#"
        labeled: "requiredResources.labeled.items.#"
        extraNamed: "extraResources.named.items.#"
        extraLabeled: "extraResources.labeled.items.#"
  then:
  - xr: {status: {shown: {named: 1, labeled: 1, extraNamed: 1, extraLabeled: 1}}}
