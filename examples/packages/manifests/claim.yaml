apiVersion: platform.example.org/v1
kind: Archive
metadata:
  name: invoices
  namespace: default
spec:
  team: billing
