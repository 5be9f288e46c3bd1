apiVersion: pkg.crossplane.io/v1beta1
kind: Function
metadata:
  name: scripted
  annotations: {render.crossplane.io/runtime: Development}
spec: {package: example.org/scripted:v1}
---
# No step uses this Function, so it must not be started.
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata: {name: unused}
