# The databases and buckets of the common cloud providers are protected without a policy.
apiVersion: crosswatch.io/v1alpha1
kind: ProtectionPolicy
metadata: {name: buckets}
spec:
  protect:
  - kinds: [{group: storage.example.org, kind: Bucket}]
