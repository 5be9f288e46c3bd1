case: the namespace of a cluster-scoped requirement is ignored
contract: "Requirements: the function is called again with the resources it requested, under the same names"
given:
- {apiVersion: apiextensions.crossplane.io/v1beta1, kind: EnvironmentConfig, metadata: {name: ID}, data: {region: north}}
pipeline:
- require: {environment: {apiVersion: apiextensions.crossplane.io/v1beta1, kind: EnvironmentConfig, namespace: NAMESPACE, name: ID}}
  show: {region: requiredResources.environment.items.0.resource.data.region}
# A later requirement with the same name must not replace the first step's dependency.
- require: {environment: {apiVersion: apiextensions.crossplane.io/v1beta1, kind: EnvironmentConfig, namespace: NAMESPACE, name: ID-other}}
then:
- xr: {status: {shown: {region: north}}}
steps:
- when:
  - merge: {apiVersion: apiextensions.crossplane.io/v1beta1, kind: EnvironmentConfig, metadata: {name: ID}, data: {region: south}}
  then:
  - xr: {status: {shown: {region: south}}}
---
case: a later step completes or drops an incomplete resource
contract: "Behavior: each step gets the desired state that the previous step returned; the first gets it empty"
pipeline:
- desire: {one: {object: {metadata: {labels: {step: first}}}}, two: {object: {}}}
  require: {paint: {apiVersion: v1, kind: ConfigMap, namespace: NAMESPACE, name: paint}}
- desire: {one: {object: {apiVersion: v1, kind: ConfigMap}}}
  drop: [two]
  show: {label: desired.resources.one.resource.metadata.labels.step}
then:
- xr: {status: {shown: {label: first}, conditions: [{type: Synced, status: "True"}]}}
- {composed: one, is: {kind: ConfigMap}}
---
case: a fatal result with an empty resource keeps its message
contract: "Behavior: FATAL stops the pipeline; composed resources are unchanged"
pipeline: [{desire: {one: {object: {}}}, results: [{severity: fatal, message: quota exceeded}]}]
then:
- xr: {status: {conditions: [{type: Synced, status: "False", message: /quota exceeded/}]}}
---
case: required resources have a resourceVersion
contract: "Requirements: the function is called again with the resources it requested, under the same names"
given:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: paint, namespace: NAMESPACE}}
- {apiVersion: v1, kind: Secret, metadata: {name: login, namespace: NAMESPACE, labels: {of: ID}}}
pipeline:
- require: {paint: {apiVersion: v1, kind: ConfigMap, namespace: NAMESPACE, name: paint}}
  requireExtra: {login: {apiVersion: v1, kind: Secret, namespace: NAMESPACE, labels: {of: ID}}}
  show:
    paint: requiredResources.paint.items.0.resource.metadata.resourceVersion
    login: extraResources.login.items.0.resource.metadata.resourceVersion
then:
- xr: {status: {shown: {paint: "/^[0-9]+$/", login: "/^[0-9]+$/"}}}
---
case: an empty name matches nothing, and empty labels match everything
contract: "Requirements: a selector by name yields at most that object"
given:
- {apiVersion: v1, kind: Service, metadata: {name: one, namespace: NAMESPACE}, spec: {ports: [{port: 80}]}}
pipeline:
- step: {requirements: {requiredResources: [{requirementName: declared, apiVersion: v1, kind: Service, namespace: NAMESPACE, name: ""}]}}
  require:
    unset: {apiVersion: v1, kind: Service, namespace: NAMESPACE, name: ""}
    nowhere: {apiVersion: v1, kind: Service, name: one}
    all: {apiVersion: v1, kind: Service, namespace: NAMESPACE, labels: {}}
  requireExtra: {unset: {apiVersion: v1, kind: Service, name: ""}}
  show:
    declared: "requiredResources.declared.#"
    unset: "requiredResources.unset.#"
    nowhere: "requiredResources.nowhere.#"
    extra: "extraResources.unset.#"
    all: "requiredResources.all.items.#"
then:
- xr: {status: {shown: {declared: 0, unset: 0, nowhere: 0, extra: 0, all: 1}, conditions: [{type: Synced, status: "True"}]}}
---
case: a selector without a namespace finds the Secrets of the XR's namespace
contract: "Requirements: labels without a namespace match in all namespaces"
given:
- {apiVersion: v1, kind: Secret, metadata: {name: one, namespace: NAMESPACE, labels: {of: NAMESPACE}}}
pipeline:
- require: {logins: {apiVersion: v1, kind: Secret, labels: {of: NAMESPACE}}}
  requireExtra: {logins: {apiVersion: v1, kind: Secret, labels: {of: NAMESPACE}}}
  show: {count: "requiredResources.logins.items.#", extra: "extraResources.logins.items.#"}
then:
- xr: {status: {shown: {count: 1, extra: 1}, conditions: [{type: Synced, status: "True"}]}}
steps:
- when:
  - apply: {apiVersion: v1, kind: Secret, metadata: {name: two, namespace: NAMESPACE, labels: {of: NAMESPACE}}}
  then:
  - xr: {status: {shown: {count: 2, extra: 2}}}
