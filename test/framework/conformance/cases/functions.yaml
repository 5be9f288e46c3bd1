case: each step receives the desired state from the previous step
contract: "Behavior: each step gets the desired state that the previous step returned; the first gets it empty"
pipeline:
- {desire: {one: {object: {apiVersion: v1, kind: ConfigMap}}}, show: {}}
- {show: {desired: "desired.resources.#", kind: desired.resources.one.resource.kind}}
then:
- xr: {status: {shown: {desired: 1, kind: ConfigMap}}}
---
case: the first step gets no desired state and no context
contract: "Behavior: the first step receives an empty desired state and context"
pipeline: [{show: {desired: desired.resources, context: "context.#"}}]
then:
- xr: {status: {shown: {desired: none, context: 0}}}
---
case: each step receives the context from the previous step
contract: "Behavior: each step gets the context that the previous step returned"
pipeline:
- {context: {color: blue}}
- {context: {size: 3}}
- {show: {color: context.color, size: context.size}}
then:
- xr: {status: {shown: {color: blue, size: 3}}}
---
case: a step can remove a resource that an earlier step desired
contract: "Behavior: a function returns the whole desired state: omitted resources are removed"
pipeline:
- {desire: {one: {object: {apiVersion: v1, kind: ConfigMap}}, two: {object: {apiVersion: v1, kind: ConfigMap}}}}
- {drop: [two]}
then:
- {composed: one, is: {}}
- uncomposed: two
---
case: a function gets its input
contract: "Composition: input (raw object with apiVersion and kind)"
pipeline: [{anything: {list: [1, {deep: true}]}, show: {kind: input.kind, deep: input.anything.list.1.deep}}]
then:
- xr: {status: {shown: {kind: Script, deep: true}}}
---
case: a function receives the observed XR
contract: "RunFunctionRequest: observed State, composite"
pipeline: [{show: {size: observed.composite.resource.spec.size, name: observed.composite.resource.metadata.name}}]
xr: {spec: {size: 3}}
then:
- xr: {status: {shown: {size: 3, name: ID}}}
steps:
- when:
  - xr: {spec: {size: 4}}
  then:
  - xr: {status: {shown: {size: 4}}}
---
case: a function receives the observed composed resources
contract: "RunFunctionRequest: observed State, resources"
pipeline: [{desire: {one: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: one-ID}}}}, show: {color: observed.resources.one.resource.data.color}}]
then:
- {composed: one, is: {}}
steps:
- when:
  - merge: {apiVersion: v1, kind: ConfigMap, metadata: {name: one-ID, namespace: NAMESPACE}, data: {color: blue}}
  then:
  - xr: {status: {shown: {color: blue}}}
---
case: a request has a tag
contract: "RequestMeta: tag 1 string"
pipeline: [{show: {tag: meta.tag}}]
then:
- xr: {status: {shown: {tag: "/^[^n].{10}/"}}}
---
case: a request lists the supported capabilities
contract: "RequestMeta: capabilities: CAPABILITIES, REQUIRED_RESOURCES, CREDENTIALS, CONDITIONS, REQUIRED_SCHEMAS"
pipeline: [{show: {all: meta.capabilities}}]
then:
- xr: {status: {shown: {all: [CAPABILITY_CAPABILITIES, CAPABILITY_REQUIRED_RESOURCES, CAPABILITY_CREDENTIALS, CAPABILITY_CONDITIONS, CAPABILITY_REQUIRED_SCHEMAS]}}}
---
case: results are recorded as events on the XR
contract: "Behavior: other results become events"
pipeline: [{results: [{severity: normal, message: all good}, {severity: warning, message: nearly}]}]
then:
- event: {type: Normal, message: all good}
- event: {type: Warning, message: nearly}
- xr: {status: {conditions: [{type: Synced, status: "True"}]}}
---
case: a fatal result stops the pipeline and preserves composed resources
contract: "Behavior: FATAL stops the pipeline; composed resources are unchanged"
pipeline: [{status: {note: one}, desire: {one: {object: {apiVersion: v1, kind: ConfigMap}}}}]
then:
- {composed: one, is: {}}
- xr: {status: {note: one}}
steps:
- when:
  - pipeline: [{results: [{severity: fatal, message: it broke}]}, {status: {note: two}}]
  then:
  - xr: {status: {note: one, conditions: [{type: Synced, status: "False", message: /it broke/}]}}
  - {composed: one, is: {}}
---
case: a function sets conditions of the XR
contract: "RunFunctionResponse: conditions"
pipeline: [{conditions: [{type: Painted, status: "true", reason: Done, message: blue}, {type: Sold, status: "false", reason: NotYet}]}]
then:
- xr: {status: {conditions: [{type: Painted, status: "True", reason: Done, message: blue}, {type: Sold, status: "False", reason: NotYet}]}}
---
case: a custom condition that is no longer returned stays
contract: "RunFunctionResponse: conditions"
pipeline: [{conditions: [{type: Migrated, status: "true", reason: Done}]}]
then:
- xr: {status: {conditions: [{type: Migrated, status: "True"}]}}
steps:
- when:
  - pipeline: [{status: {note: later}}]
  then:
  - xr: {status: {note: later, conditions: [{type: Migrated, status: "True", reason: Done}]}}
---
case: a custom condition that is not set again becomes Unknown after a fatal result
contract: "Behavior: custom conditions that were set earlier and not reached become Unknown (reason FatalError)"
pipeline: [{conditions: [{type: First, status: "true", reason: Done}]}, {conditions: [{type: Second, status: "true", reason: Done}]}]
then:
- xr: {status: {conditions: [{type: First, status: "True"}, {type: Second, status: "True"}]}}
steps:
- when:
  - pipeline: [{conditions: [{type: First, status: "true", reason: Again}], results: [{severity: fatal, message: it broke}]}]
  then:
  - xr: {status: {conditions: [{type: First, status: "True", reason: Again}, {type: Second, status: Unknown, reason: FatalError}]}}
---
case: a function cannot set system conditions
contract: "Behavior: system condition types can't be set by functions"
pipeline: [{conditions: [{type: Ready, status: "false", reason: Mine}]}]
then:
- xr: {status: {conditions: [{type: Ready, status: "True", reason: Available}]}}
---
case: a function gets an object that it requires by name, and its changes
contract: "Requirements: the function is called again with the resources it requested, under the same names"
given:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: paint, namespace: NAMESPACE}, data: {color: blue}}
pipeline: [{require: {paint: {apiVersion: v1, kind: ConfigMap, namespace: NAMESPACE, name: paint}}, show: {color: requiredResources.paint.items.0.resource.data.color}}]
then:
- xr: {status: {shown: {color: blue}}}
steps:
- when:
  - merge: {apiVersion: v1, kind: ConfigMap, metadata: {name: paint, namespace: NAMESPACE}, data: {color: red}}
  then:
  - xr: {status: {shown: {color: red}}}
- when:
  - delete: {apiVersion: v1, kind: ConfigMap, metadata: {name: paint, namespace: NAMESPACE}}
  then:
  - xr: {status: {shown: {color: none}}}
---
case: a requirement without matches yields an empty entry
contract: "Requirements: a selector that matches nothing yields an entry with no items"
pipeline: [{require: {paint: {apiVersion: v1, kind: ConfigMap, namespace: NAMESPACE, name: paint}}, show: {requested: "requiredResources.paint.#", unrequested: requiredResources.other}}]
then:
- xr: {status: {shown: {requested: 0, unrequested: none}}}
steps:
- when:
  - apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: paint, namespace: NAMESPACE}}
  then:
  - xr: {status: {shown: {requested: 1}}}
---
case: a function gets the objects that it requires by labels, sorted
contract: "Requirements: items are sorted by namespace and name"
given:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: NAMESPACE, labels: {of: ID}}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE, labels: {of: ID}}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: NAMESPACE}}
pipeline: [{require: {all: {apiVersion: v1, kind: ConfigMap, labels: {of: ID}}}, show: {count: "requiredResources.all.items.#", first: requiredResources.all.items.0.resource.metadata.name, last: requiredResources.all.items.1.resource.metadata.name}}]
then:
- xr: {status: {shown: {count: 2, first: a, last: b}}}
steps:
- when:
  - merge: {apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: NAMESPACE, labels: {of: ID}}}
  - delete: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: NAMESPACE}}
  then:
  - xr: {status: {shown: {count: 2, first: b, last: c}}}
---
case: a function gets all objects of a kind in a namespace
contract: "Requirements: a selector with no match lists every object of the kind (in namespace, if given)"
given:
- {apiVersion: v1, kind: Service, metadata: {name: one, namespace: NAMESPACE}, spec: {ports: [{port: 80}]}}
- {apiVersion: v1, kind: Service, metadata: {name: two, namespace: NAMESPACE}, spec: {ports: [{port: 80}]}}
pipeline: [{require: {all: {apiVersion: v1, kind: Service, namespace: NAMESPACE}}, show: {count: "requiredResources.all.items.#"}}]
then:
- xr: {status: {shown: {count: 2}}}
---
case: a function receives the resources that its pipeline step requires
contract: "Composition: requirements.requiredResources"
given:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: paint, namespace: NAMESPACE}, data: {color: blue}}
pipeline: [{step: {requirements: {requiredResources: [{requirementName: paint, apiVersion: v1, kind: ConfigMap, namespace: NAMESPACE, name: paint}]}}, show: {color: requiredResources.paint.items.0.resource.data.color}}]
then:
- xr: {status: {shown: {color: blue}}}
---
case: a function gets an EnvironmentConfig
contract: "EnvironmentConfig: plain data, required by many Compositions"
given:
- {apiVersion: apiextensions.crossplane.io/v1beta1, kind: EnvironmentConfig, metadata: {name: ID}, data: {region: {name: north}}}
pipeline: [{require: {environment: {apiVersion: apiextensions.crossplane.io/v1beta1, kind: EnvironmentConfig, name: ID}}, show: {region: requiredResources.environment.items.0.resource.data.region.name}}]
then:
- xr: {status: {shown: {region: north}}}
---
case: a function can use the deprecated extra resources
contract: "Behavior: extra_resources of a request carries only resources requested through the field of that name"
given:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: paint, namespace: NAMESPACE}, data: {color: blue}}
pipeline: [{requireExtra: {paint: {apiVersion: v1, kind: ConfigMap, name: paint, namespace: NAMESPACE}}, show: {color: extraResources.paint.items.0.resource.data.color, other: requiredResources.paint}}]
then:
- xr: {status: {shown: {color: blue, other: none}}}
---
case: a function gets the schema of a kind
contract: "Behavior: required_schemas carry a kind's OpenAPI v3 schema, and an empty Schema for a kind that is unknown"
pipeline: [{requireSchema: {cm: {apiVersion: v1, kind: ConfigMap}, nothing: {apiVersion: nowhere.example.org/v1, kind: Nothing}}, show: {type: requiredSchemas.cm.openapiV3.properties.data.type, nothing: "requiredSchemas.nothing.#"}}]
then:
- xr: {status: {shown: {type: object, nothing: 0}}}
---
case: a function gets credentials
contract: "Composition: credentials {name, source Secret, secretRef}"
given:
- {apiVersion: v1, kind: Secret, metadata: {name: login, namespace: NAMESPACE}, data: {token: YWJj}}
pipeline: [{step: {credentials: [{name: login, source: Secret, secretRef: {namespace: NAMESPACE, name: login}}]}, show: {token: credentials.login.credentialData.data.token}}]
then:
- xr: {status: {shown: {token: YWJj}}}
steps:
- when:
  - merge: {apiVersion: v1, kind: Secret, metadata: {name: login, namespace: NAMESPACE}, data: {token: eHl6}}
  then:
  - xr: {status: {shown: {token: eHl6}}}
---
case: an XR reports missing credentials and waits for them
contract: "Composition: credentials"
pipeline: [{step: {credentials: [{name: login, source: Secret, secretRef: {namespace: NAMESPACE, name: later}}]}, status: {note: got it}}]
then:
- xr: {status: {conditions: [{type: Synced, status: "False", message: /later/}]}}
steps:
- when:
  - apply: {apiVersion: v1, kind: Secret, metadata: {name: later, namespace: NAMESPACE}, data: {token: YWJj}}
  then:
  - xr: {status: {note: got it}}
---
case: a function receives the connection details of composed resources
contract: "Resource: connection_details 2 map<string,bytes>"
given:
- {apiVersion: v1, kind: Secret, metadata: {name: details, namespace: NAMESPACE}, data: {user: YW5u}}
pipeline: [{desire: {inner: {object: {apiVersion: conformance.example.org/v1, kind: Widget, metadata: {name: inner-ID}, spec: {writeConnectionSecretToRef: {name: details}}}}}, show: {user: observed.resources.inner.connectionDetails.user}}]
then:
- xr: {status: {shown: {user: YW5u}}}
---
case: an XR reports a missing function and recovers when it is installed
contract: "CompositionRevision: a missing function does not invalidate the revision; the reconcile fails with an error that names it"
pipeline: [{step: {functionRef: {name: missing-ID}}, status: {note: one}}]
then:
- xr: {status: {conditions: [{type: Synced, status: "False", message: /missing-ID/}]}}
steps:
- when:
  - pipeline: [{status: {note: one}}]
  then:
  - xr: {status: {note: one, conditions: [{type: Synced, status: "True"}]}}
---
case: an XR reports a missing kind and waits for it
contract: "Behavior: an XR recovers when a kind becomes watchable"
inCrossplane: Crossplane composes nothing and does not detect when the kind is installed
pipeline: [{desire: {one: {object: {apiVersion: late.example.org/v1, kind: Late-ID}}, two: {object: {apiVersion: v1, kind: ConfigMap}}}}]
then:
- {composed: two, is: {}}
- xr: {status: {conditions: [{type: Synced, status: "False", message: /Late-ID/}]}}
---
case: a function receives the schema that its pipeline step requires
contract: "Composition: requirements.requiredSchemas"
pipeline: [{step: {requirements: {requiredSchemas: [{requirementName: it, apiVersion: v1, kind: ConfigMap}]}}, show: {type: requiredSchemas.it.openapiV3.type}}]
then:
- xr: {status: {shown: {type: object}}}
---
case: the last context is dropped
contract: "Behavior: the last step's context is dropped"
pipeline: [{context: {color: blue}, show: {before: context.color, seen: observed.composite.resource.metadata.annotations.seen}}]
then:
- xr: {status: {shown: {before: none}}}
steps:
- when:
  - xr: {metadata: {annotations: {seen: again}}}
  then:
  - xr: {status: {shown: {before: none, seen: again}}}
