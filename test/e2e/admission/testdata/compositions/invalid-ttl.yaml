# The TTL must be a positive Go duration.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: invalid-ttl
  annotations:
    crosswatch.io/response-ttl: 4d
spec:
  compositeTypeRef:
    apiVersion: shop.example.org/v1
    kind: App
  mode: Pipeline
  pipeline:
  - step: deploy
    functionRef:
      name: deploy
