# The configuration may be applied later.
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: unknown-config
spec:
  package: registry.example.org/team/function:v1.0.0
  runtimeConfigRef:
    name: large
