apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: crosswatch-rbac-manager
  labels:
    app.kubernetes.io/name: crosswatch-rbac-manager
rules:
# policy.yaml limits the use of these two rules.
- apiGroups: [rbac.authorization.k8s.io]
  resources: [clusterroles]
  verbs: [list, watch, create, update, delete, escalate, bind]
- apiGroups: [rbac.authorization.k8s.io]
  resources: [clusterrolebindings]
  verbs: [list, watch, create, update, delete]
- apiGroups: [apiextensions.crossplane.io]
  resources: [compositeresourcedefinitions]
  verbs: [list, watch]
- apiGroups: [pkg.crossplane.io]
  resources: [providerrevisions]
  verbs: [list, watch]
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  verbs: [list, watch]
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create, patch]
# For the startup check that Crossplane is stopped.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [crossplane-leader-election-rbac]
  verbs: [list]
- apiGroups: [apps]
  resources: [deployments]
  verbs: [list]
# For blockOwnerDeletion, with the OwnerReferencesPermissionEnforcement admission plugin.
- apiGroups: [apiextensions.crossplane.io]
  resources: [compositeresourcedefinitions/finalizers]
  verbs: [update]
- apiGroups: [pkg.crossplane.io]
  resources: [providerrevisions/finalizers]
  verbs: [update]
# For authenticating metrics clients.
- apiGroups: [authentication.k8s.io]
  resources: [tokenreviews]
  verbs: [create]
- apiGroups: [authorization.k8s.io]
  resources: [subjectaccessreviews]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: crosswatch-rbac-manager
  namespace: crossplane-system
  labels:
    app.kubernetes.io/name: crosswatch-rbac-manager
rules:
- apiGroups: [apps]
  resources: [deployments]
  verbs: [list, watch]
# For leader election.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [crosswatch-rbac-manager]
  verbs: [get, update]
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch]
