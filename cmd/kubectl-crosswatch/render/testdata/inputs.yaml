apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata: {name: apps}
spec:
  compositeTypeRef: {apiVersion: example.org/v1, kind: App}
  pipeline:
  - step: first
    functionRef: {name: scripted}
    input:
      context: {fromStep: first}
  - step: second
    functionRef: {name: scripted}
    credentials:
    - {name: login, source: Secret, secretRef: {namespace: team, name: login}}
    requirements:
      requiredResources:
      - {requirementName: named, apiVersion: v1, kind: ConfigMap, namespace: other, name: a}
    input:
      require:
        everywhere: {apiVersion: v1, kind: ConfigMap, labels: {shared: "yes"}}
        inNamespace: {apiVersion: v1, kind: ConfigMap, namespace: team, labels: {shared: "yes"}}
        secrets: {apiVersion: v1, kind: Secret, namespace: team, name: login}
      requireExtra:
        node: {apiVersion: v1, kind: Node, name: worker}
      requireSchema:
        known: {apiVersion: example.org/v1, kind: Database}
        unknown: {apiVersion: v1, kind: Pod}
      show:
        named: requiredResources.named.items.0.resource.metadata.namespace
        everywhere: requiredResources.everywhere.items.#
        inNamespace: requiredResources.inNamespace.items.#
        secrets: requiredResources.secrets.items.0.resource.kind
        node: extraResources.node.items.0.resource.metadata.name
        password: credentials.login.credentialData.data.password
        schema: requiredSchemas.known.openapiV3.properties.spec.description
