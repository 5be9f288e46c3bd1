# A valid object is admitted without warnings.
apiVersion: crosswatch.io/v1alpha1
kind: WatchPolicy
metadata:
  name: valid
spec:
  kinds: [{kind: ConfigMap}]
  store: Projected
  retain: [data]
  deletion: Ignore
