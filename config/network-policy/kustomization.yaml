apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- network_policy.yaml
- rbac_manager_network_policy.yaml
