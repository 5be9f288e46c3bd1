# The package is not a valid image reference.
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: no-image
spec:
  package: registry.example.org/Team/function:v1.0.0
