# Grants the operator access to the resources that ModelReplicas compose. The label aggregates the
# rules into crosswatch-composed. Access to the XRs is granted automatically.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: crosswatch-example-scheduler
  labels:
    crosswatch.io/aggregate-to-crosswatch: "true"
rules:
- apiGroups: [inference.example.org]
  resources: [modelservers]
  verbs: [get, list, watch, create, patch, delete]
