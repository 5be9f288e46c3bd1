apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata: {name: apps}
spec:
  compositeTypeRef: {apiVersion: example.org/v1, kind: App}
  pipeline:
  - step: compose
    functionRef: {name: scripted}
    input:
      desire:
        database:
          ready: false
          object: {apiVersion: example.org/v1, kind: Database, spec: {bytes: 10000000000}}
        config:
          object: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: other}}
      conditions: [{type: Provisioned, status: "True", reason: Done}]
      results:
      - {message: composed}
      - {severity: warning, reason: Deprecated, message: use v2}
      show:
        size: observed.composite.resource.spec.size
        phase: observed.resources.database.resource.status.phase
        databasePassword: observed.resources.database.connectionDetails.password
        ownPassword: observed.composite.connectionDetails.password
