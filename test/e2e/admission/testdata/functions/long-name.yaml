# The name is too long for the label on its revisions.
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: function-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
spec:
  package: registry.example.org/team/function:v1.0.0
