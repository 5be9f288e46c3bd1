# The namespace name is invalid.
apiVersion: crosswatch.io/v1alpha1
kind: WatchPolicy
metadata:
  name: invalid-namespace
spec:
  kinds: [{kind: ConfigMap}]
  namespaces: ["A B"]
