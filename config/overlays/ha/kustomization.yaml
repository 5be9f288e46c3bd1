# For production: one leader and two standby replicas, spread across nodes and zones. It includes
# the query API, which the runbook's kubectl crosswatch commands need.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../default
- pod_disruption_budget.yaml
components:
- ../../components/query-api
patches:
- path: deployment_patch.yaml
