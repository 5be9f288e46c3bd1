# Buckets are protected, unlike the resources of provider-nop, so their deletion would need a confirmation.
apiVersion: crosswatch.io/v1alpha1
kind: ProtectionPolicy
metadata:
  name: platform
spec:
  exempt:
  - kinds: [{group: storage.example.org, kind: Bucket}]
