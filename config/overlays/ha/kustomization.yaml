# For production: one leader and two standby replicas, spread across nodes and zones.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../default
- pod_disruption_budget.yaml
patches:
- path: deployment_patch.yaml
