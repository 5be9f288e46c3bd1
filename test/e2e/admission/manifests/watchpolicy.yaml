apiVersion: crosswatch.io/v1alpha1
kind: WatchPolicy
metadata:
  name: events
spec:
  kinds:
  - kind: Event
  minInterval: 10s
