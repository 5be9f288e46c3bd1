apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: crosswatch-bench
rules:
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [postgresql.sql.m.crossplane.io]
  resources: [databases]
  verbs: [get, list, watch, create, patch, delete]
- nonResourceURLs: [/metrics]
  verbs: [get]
---
# The scale benchmark runs without kube-controller-manager, which aggregates ClusterRoles.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: crosswatch-bench
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: crosswatch-bench
subjects:
- kind: ServiceAccount
  namespace: crossplane-system
  name: crosswatch
