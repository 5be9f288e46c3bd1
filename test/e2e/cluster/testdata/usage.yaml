apiVersion: protection.crossplane.io/v1beta1
kind: ClusterUsage
metadata:
  name: keep-invoices
spec:
  of:
    apiVersion: storage.example.org/v1
    kind: Bucket
    resourceSelector:
      matchLabels: {crossplane.io/claim-name: invoices}
  reason: invoices must be retained
