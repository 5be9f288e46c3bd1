# Another policy selects the same kind.
apiVersion: crosswatch.io/v1alpha1
kind: WatchPolicy
metadata:
  name: overlap
spec:
  kinds: [{kind: Event}, {group: apps, kind: "*"}]
