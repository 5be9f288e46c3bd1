# The OnDemand store watches only metadata.
apiVersion: crosswatch.io/v1alpha1
kind: WatchPolicy
metadata:
  name: ignored-on-demand
spec:
  kinds: [{kind: Secret}]
  ignore: [.data.heartbeat]
