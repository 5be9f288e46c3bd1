# Each run writes another password.
apiVersion: ops.crossplane.io/v1alpha1
kind: Operation
metadata: {name: rotate}
spec:
  mode: Pipeline
  pipeline:
  - step: rotate
    functionRef: {name: declared}
    input:
      apiVersion: declared.example.org/v1
      kind: Input
      resources:
        token: {apiVersion: v1, kind: Secret, metadata: {namespace: team-a, name: token}}
