# By default, provider-nop reconciles one resource per second and polls each one every 10 seconds, so
# the benchmark would measure the provider instead of the engine.
apiVersion: pkg.crossplane.io/v1beta1
kind: DeploymentRuntimeConfig
metadata:
  name: provider-nop
spec:
  deploymentTemplate:
    spec:
      selector: {}
      template:
        spec:
          containers:
          - name: package-runtime
            args: [--max-reconcile-rate=100, --poll=1h]
