# The packages of the tour. The Functions stand in for the community functions of the same names.
apiVersion: pkg.crossplane.io/v1
kind: Provider
metadata:
  name: provider-storage
spec:
  package: ${REGISTRY}/acme/provider-storage:${VERSION}
---
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: function-go-templating
spec:
  package: ${REGISTRY}/acme/function-template:${VERSION}
---
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: function-auto-ready
spec:
  package: ${REGISTRY}/acme/function-ready:${VERSION}
