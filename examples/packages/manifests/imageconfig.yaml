# Pulls the scheduler example's Function from the demo's registry.
apiVersion: pkg.crossplane.io/v1beta1
kind: ImageConfig
metadata:
  name: demo
spec:
  matchImages:
  - prefix: registry.example.org/functions
  rewriteImage:
    prefix: ${REGISTRY}/acme
