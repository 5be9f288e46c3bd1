replicas: 2
args: [--enable-usages, --max-reconcile-rate=10, --poll-interval=5m]
metrics:
  enabled: true
queryAPI:
  enabled: true
provider:
  defaultActivations: []
extraObjects:
- apiVersion: apiextensions.crossplane.io/v1beta1
  kind: EnvironmentConfig
  metadata:
    name: from-values
