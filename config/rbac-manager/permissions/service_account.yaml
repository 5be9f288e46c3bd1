apiVersion: v1
kind: ServiceAccount
metadata:
  name: crosswatch-rbac-manager
  namespace: crosswatch-system
  labels:
    app.kubernetes.io/name: crosswatch-rbac-manager
