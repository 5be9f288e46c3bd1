# The TTL must be a positive Go duration.
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: invalid-ttl
  annotations:
    crosswatch.io/response-ttl: 0s
spec:
  package: registry.example.org/team/function:v1.0.0
