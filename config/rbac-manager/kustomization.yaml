# The RBAC manager maintains the ClusterRoles of XRDs and providers. To write those roles yourself,
# remove this directory from config/default. See docs/security.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- permissions
- deployment.yaml
images:
- name: crosswatch
  newName: ghcr.io/crosswatch-io/crosswatch
  newTag: v0.1.0
