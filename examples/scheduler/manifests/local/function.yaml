# These annotations take effect only with --allow-development-functions.
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: scheduler
  annotations:
    render.crossplane.io/runtime: Development
    render.crossplane.io/runtime-development-target: 127.0.0.1:9443
