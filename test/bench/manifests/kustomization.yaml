# Benchmark additions: RBAC for the composed kinds and metrics, and the CRDs of the baseline controller and of a database.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- database.yaml
- access.yaml
- baseline.yaml
