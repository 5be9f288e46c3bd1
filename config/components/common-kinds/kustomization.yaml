# Grants the kinds that Compositions can use on a default Crossplane installation.
# config/default includes this component. To grant each kind yourself, remove it
# there, or delete its two ClusterRoles in your overlay, each with a patch like this:
#
#   patches:
#   - patch: |-
#       apiVersion: rbac.authorization.k8s.io/v1
#       kind: ClusterRole
#       metadata:
#         name: crosswatch-common-kinds
#       $patch: delete
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- role.yaml
