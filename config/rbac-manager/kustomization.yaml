# The RBAC manager maintains the ClusterRoles of XRDs and providers. To write those roles yourself,
# remove this directory from config/manager, which also sets the image. See
# docs/operate/security.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- permissions
- deployment.yaml
- metrics_service.yaml
