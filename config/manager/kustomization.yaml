# The operator's Deployment and supporting objects, except RBAC. The image here is the default IMG
# for make image and make deploy.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- deployment.yaml
- metrics_service.yaml
- priority_class.yaml
- flow_schema.yaml
- ../rbac-manager # optional
images:
- name: crosswatch
  newName: ghcr.io/crosswatch-io/crosswatch
  newTag: v0.1.0
