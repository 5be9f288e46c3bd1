# The package must include a registry.
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: no-registry
spec:
  package: function:v1.0.0
