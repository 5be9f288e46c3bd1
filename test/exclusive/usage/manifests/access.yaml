# EnvironmentConfigs serve as cluster-scoped used objects.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: crosswatch-usage-tests
  labels:
    crosswatch.io/aggregate-to-crosswatch: "true"
rules:
- apiGroups: [apiextensions.crossplane.io]
  resources: [environmentconfigs]
  verbs: [get, list, watch, patch, delete]
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, list, watch, patch, delete]
