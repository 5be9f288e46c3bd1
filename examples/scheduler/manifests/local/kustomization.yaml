# For running the operator and the function locally, against a control plane without ClusterRole
# aggregation.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../base
- access.yaml
patches:
- path: function.yaml
