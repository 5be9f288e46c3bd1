apiVersion: v1
kind: Namespace
metadata:
  name: rotation
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: crosswatch-example-operations
  labels:
    crosswatch.io/aggregate-to-crosswatch: "true"
rules:
- apiGroups: [""]
  resources: [secrets, configmaps]
  verbs: [get, list, watch, create, patch, delete]
