# retain requires the Projected store.
apiVersion: crosswatch.io/v1alpha1
kind: WatchPolicy
metadata:
  name: retain-not-projected
spec:
  kinds: [{kind: ConfigMap}]
  store: Full
  retain: [data]
