apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: crosswatch-e2e
  labels:
    crosswatch.io/aggregate-to-crosswatch: "true"
rules:
- apiGroups: [e2e.crosswatch.io]
  resources: [gadgets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [apps]
  resources: [deployments]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [""]
  resources: [services]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [scheduling.k8s.io]
  resources: [priorityclasses]
  verbs: [get, list, watch]
- apiGroups: [late.crosswatch.io]
  resources: [lates]
  verbs: [get, list, watch, create, patch, delete]
---
# Empty this optional role, which would hide permissions that are missing from the operator's own.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: crosswatch-platform-kinds
rules: []
