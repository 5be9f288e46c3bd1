apiVersion: example.org/v1
kind: Database
metadata:
  name: pinned
spec:
  compositionUpdatePolicy: Manual
