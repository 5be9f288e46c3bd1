# These rules equal Crossplane's, because a composed Role can grant only what the operator has.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: crosswatch-common-kinds
  labels:
    app.kubernetes.io/name: crosswatch
    crosswatch.io/aggregate-to-crosswatch: "true"
rules:
- apiGroups: [""]
  resources: [configmaps, secrets]
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [""]
  resources: [serviceaccounts, services]
  verbs: ["*"]
- apiGroups: [""]
  resources: [events]
  verbs: [create, update, patch, delete]
- apiGroups: [apps, extensions]
  resources: [deployments]
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [apiextensions.crossplane.io]
  resources: [environmentconfigs]
  verbs: [get, list, watch]
---
# Crossplane can also compose its own kinds and these cluster-level kinds without a ClusterRole.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: crosswatch-platform-kinds
  labels:
    app.kubernetes.io/name: crosswatch
    rbac.crossplane.io/aggregate-to-crossplane: "true"
rules:
- apiGroups: [apiextensions.crossplane.io, pkg.crossplane.io, ops.crossplane.io, protection.crossplane.io]
  resources: ["*"]
  verbs: ["*"]
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions, customresourcedefinitions/status]
  verbs: ["*"]
- apiGroups: [admissionregistration.k8s.io]
  resources: [mutatingwebhookconfigurations, validatingwebhookconfigurations]
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, list, watch, create, update, patch, delete]
