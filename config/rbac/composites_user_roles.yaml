# These roles add XRs and claims to Kubernetes' view, edit and admin roles. Both are optional.
# Reapplying this file recreates a deleted role, so remove it with a patch in an overlay:
#
#   patches:
#   - patch: |-
#       $patch: delete
#       apiVersion: rbac.authorization.k8s.io/v1
#       kind: ClusterRole
#       metadata:
#         name: crosswatch-xr-edit
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: crosswatch-xr-view
  labels:
    app.kubernetes.io/name: crosswatch
    rbac.authorization.k8s.io/aggregate-to-view: "true"
aggregationRule:
  clusterRoleSelectors:
  - matchLabels:
      crosswatch.io/aggregate-to-xr-view: "true"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: crosswatch-xr-edit
  labels:
    app.kubernetes.io/name: crosswatch
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
aggregationRule:
  clusterRoleSelectors:
  - matchLabels:
      crosswatch.io/aggregate-to-xr-edit: "true"
