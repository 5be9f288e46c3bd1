case: writeConnectionSecretsToNamespace sets the connection Secret of an XR once
contract: "Composition: writeConnectionSecretsToNamespace defaults writeConnectionSecretToRef, named after the XR's uid"
kind: LegacyWidget
composition: {spec: {writeConnectionSecretsToNamespace: NAMESPACE}}
pipeline:
- connection: {user: ann}
  desire: {one: {object: {apiVersion: v1, kind: ConfigMap, metadata: {namespace: NAMESPACE}}}}
  require: {secrets: {apiVersion: v1, kind: Secret, namespace: NAMESPACE}}
  show: {name: requiredResources.secrets.items.0.resource.metadata.name, user: requiredResources.secrets.items.0.resource.data.user}
then:
- xr:
    spec: {writeConnectionSecretToRef: {namespace: NAMESPACE, name: "/^[0-9a-f-]{36}$/"}}
    status: {shown: {name: "/^[0-9a-f-]{36}$/", user: YW5u}}
steps:
- when:
  - merge:
      apiVersion: apiextensions.crossplane.io/v1
      kind: Composition
      metadata: {name: ID}
      spec:
        writeConnectionSecretsToNamespace: default
        pipeline:
        - {step: second, functionRef: {name: FUNCTION}, input: {apiVersion: conformance.example.org/v1, kind: Script, status: {shown: {revision: 2}}}}
  then:
  - xr: {spec: {writeConnectionSecretToRef: {namespace: NAMESPACE}}, status: {shown: {revision: 2}}}
- when:
  - xr: {spec: {writeConnectionSecretToRef: {name: renamed}}}
  - pipeline: [{connection: {user: bob}}]
  then:
  - object: {apiVersion: v1, kind: Secret, metadata: {name: renamed, namespace: NAMESPACE}, data: {user: Ym9i}}
---
case: writeConnectionSecretToRef overrides writeConnectionSecretsToNamespace
contract: "Composition: writeConnectionSecretsToNamespace is only a default"
kind: LegacyWidget
composition: {spec: {writeConnectionSecretsToNamespace: default}}
pipeline: [{connection: {user: ann}}]
xr: {spec: {writeConnectionSecretToRef: {namespace: NAMESPACE, name: details}}}
then:
- object: {apiVersion: v1, kind: Secret, metadata: {name: details, namespace: NAMESPACE}, data: {user: YW5u}}
steps:
- when:
  # The field is removed only if the operator does not co-own it.
  - apply: {apiVersion: conformance.example.org/v1, kind: LegacyWidget, metadata: {name: ID}, spec: {compositionRef: {name: ID}}}
  then:
  - xr: {spec: {writeConnectionSecretToRef: {name: "/^[0-9a-f-]{36}$/"}}}
---
case: writeConnectionSecretsToNamespace does not apply to a namespaced XR
contract: "Composition: writeConnectionSecretsToNamespace applies to LegacyCluster XRs only"
composition: {spec: {writeConnectionSecretsToNamespace: NAMESPACE}}
pipeline: [{connection: {user: ann}}]
then:
- xr: {spec: {writeConnectionSecretToRef: ~absent}, status: {conditions: [{type: Synced, status: "True"}]}}
