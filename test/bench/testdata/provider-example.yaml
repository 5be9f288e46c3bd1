# The example provider runs without a package, so the RBAC manager does not grant its kinds.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: platform
  labels:
    rbac.crossplane.io/aggregate-to-crossplane: "true"
rules:
- apiGroups: [storage.example.org]
  resources: [buckets]
  verbs: ["*"]
---
apiVersion: storage.example.org/v1
kind: ProviderConfig
metadata:
  name: default
spec:
  root: ROOT
