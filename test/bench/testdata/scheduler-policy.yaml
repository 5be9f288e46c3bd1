# The benchmark replaces the last line with the setting of a variant.
apiVersion: crosswatch.io/v1alpha1
kind: WatchPolicy
metadata:
  name: scheduler
spec:
  kinds:
  - {group: inference.example.org, kind: InferenceCluster}
  - {group: inference.example.org, kind: ModelReplica}
  SETTING: null
