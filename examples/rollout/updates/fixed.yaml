# This revision names a key that exists.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: logs
spec:
  compositeTypeRef: {apiVersion: platform.example.org/v1, kind: LogStore}
  mode: Pipeline
  pipeline:
  - step: compose
    functionRef: {name: acme-function-patch}
    input:
      apiVersion: patch.example.org/v1
      kind: Resources
      resources:
      - name: bucket
        base:
          apiVersion: storage.example.org/v1
          kind: Bucket
          spec:
            forProvider: {encryptionKey: logs}
        patches:
        - {fromFieldPath: spec.description, toFieldPath: spec.forProvider.description}
  - step: ready
    functionRef: {name: acme-function-ready}
