# The kind is misspelled or not installed yet.
apiVersion: crosswatch.io/v1alpha1
kind: WatchPolicy
metadata:
  name: unknown-kind
spec:
  kinds: [{kind: configmaps}]
  deletion: Ignore
