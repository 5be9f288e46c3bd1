# Unlike the example's role, this one is aggregated by both engines.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: platform-scheduler
  labels:
    rbac.crossplane.io/aggregate-to-crossplane: "true"
rules:
- apiGroups: [inference.example.org]
  resources: ["*"]
  verbs: ["*"]
