# Only top-level fields can be retained.
apiVersion: crosswatch.io/v1alpha1
kind: WatchPolicy
metadata:
  name: retain-nested-field
spec:
  kinds: [{kind: ConfigMap}]
  store: Projected
  retain: [data.color]
