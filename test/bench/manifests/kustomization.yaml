# Benchmark additions: RBAC for ConfigMaps and metrics, and the CRD that the baseline controller reconciles.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- access.yaml
- baseline.yaml
