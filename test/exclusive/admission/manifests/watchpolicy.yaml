apiVersion: crosswatch.io/v1alpha1
kind: WatchPolicy
metadata:
  name: events
spec:
  kinds:
  - kind: Event
  minInterval: 10s
---
apiVersion: crosswatch.io/v1alpha1
kind: WatchPolicy
metadata:
  name: shop
spec:
  kinds:
  - group: shop.example.org
    kind: "*"
  deletion: Deny
