# These queries return only objects that the caller can already read.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: crosswatch-query
  labels:
    app.kubernetes.io/name: crosswatch
rules:
- apiGroups: [query.crosswatch.io]
  resources: [dependentsqueries, requirementsqueries, historyqueries]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: crosswatch-query
  labels:
    app.kubernetes.io/name: crosswatch
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: crosswatch-query
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: system:authenticated
