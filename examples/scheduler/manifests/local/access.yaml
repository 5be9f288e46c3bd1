apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: crosswatch-example-scheduler
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: crosswatch-example-scheduler
subjects:
- kind: ServiceAccount
  name: crosswatch
  namespace: crossplane-system
