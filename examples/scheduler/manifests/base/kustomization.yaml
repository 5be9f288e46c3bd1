# The kinds, the function and the access that the scheduler needs. Apply it once
# the operator is installed: kubectl apply -k examples/scheduler/manifests/base
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- inferencecluster.yaml
- inferencecluster-composition.yaml
- modelreplica.yaml
- modelreplica-composition.yaml
- modelserver.yaml
- access.yaml
- function.yaml
- modeldeployment.yaml
- composition.yaml
