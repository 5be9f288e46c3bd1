apiVersion: pkg.crossplane.io/v1
kind: Configuration
metadata:
  name: platform
spec:
  package: ${REGISTRY}/acme/platform:${VERSION}
