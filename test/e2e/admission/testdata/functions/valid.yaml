# A valid object is admitted without warnings.
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: valid
spec:
  package: registry.example.org/team/function:v1.0.0
