apiVersion: pkg.crossplane.io/v1beta1
kind: DeploymentRuntimeConfig
metadata:
  name: ${NAME}
spec:
  deploymentTemplate:
    spec:
      selector: {}
      template:
        spec:
          containers:
          - name: package-runtime
            ${CONTAINER}
---
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: ${NAME}
spec:
  package: ${REGISTRY}/${NAME}:${VERSION}
  runtimeConfigRef:
    name: ${NAME}
