apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: crosswatch-conformance
  labels:
    rbac.crossplane.io/aggregate-to-crossplane: "true"
rules:
- apiGroups: [apiextensions.crossplane.io]
  resources: [environmentconfigs]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [configmaps, secrets, namespaces, services]
  verbs: [get, list, watch, create, patch, delete]
