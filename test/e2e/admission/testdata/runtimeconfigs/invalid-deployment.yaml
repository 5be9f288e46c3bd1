# The API server rejects the resulting Deployment.
apiVersion: pkg.crossplane.io/v1beta1
kind: DeploymentRuntimeConfig
metadata:
  name: invalid-deployment
spec:
  deploymentTemplate:
    spec:
      selector: {}
      template:
        spec:
          containers:
          - name: package-runtime
            volumeMounts: [{name: cache, mountPath: /cache}]
