# For a control plane without ClusterRole aggregation.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../base
- access.yaml
