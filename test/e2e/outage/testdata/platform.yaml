# A Stack composes a Database, which composes a Secret with a generated password. Both have derived
# names, and a Database can publish the password in a connection Secret.
apiVersion: apiextensions.crossplane.io/v1
kind: CompositeResourceDefinition
metadata:
  name: databases.example.org
  labels: {optional: "true"}
spec:
  group: example.org
  scope: LegacyCluster
  names: {kind: Database, plural: databases}
  claimNames: {kind: DatabaseClaim, plural: databaseclaims}
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema: {type: object}
---
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: stacks.example.org
spec:
  group: example.org
  scope: Cluster
  names: {kind: Stack, plural: stacks}
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema: {type: object}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: databases
spec:
  compositeTypeRef: {apiVersion: example.org/v1, kind: Database}
  mode: Pipeline
  pipeline:
  - step: compose
    functionRef: {name: database}
    input: {apiVersion: example.org/v1, kind: Input, version: v1}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: stacks
spec:
  compositeTypeRef: {apiVersion: example.org/v1, kind: Stack}
  mode: Pipeline
  pipeline:
  - step: compose
    functionRef: {name: database}
---
apiVersion: pkg.crossplane.io/v1beta1
kind: DeploymentRuntimeConfig
metadata:
  name: default
spec:
  serviceAccountTemplate:
    metadata:
      labels: {optional: "true"}
  deploymentTemplate:
    metadata:
      labels: {optional: "true"}
