apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: function-go-templating
spec:
  package: xpkg.crossplane.io/crossplane-contrib/function-go-templating:v0.12.0
---
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: function-auto-ready
  annotations:
    crosswatch.io/response-ttl: 4h # This function depends only on its request.
spec:
  package: xpkg.crossplane.io/crossplane-contrib/function-auto-ready:v0.5.0
