# The package has no program, so its pod runs one that does nothing.
apiVersion: pkg.crossplane.io/v1beta1
kind: DeploymentRuntimeConfig
metadata:
  name: provider-large
spec:
  deploymentTemplate:
    spec:
      selector: {}
      template:
        spec:
          containers:
          - name: package-runtime
            image: registry.k8s.io/pause:3.10
---
apiVersion: pkg.crossplane.io/v1
kind: Provider
metadata:
  name: provider-large
spec:
  package: IMAGE
  runtimeConfigRef: {name: provider-large}
