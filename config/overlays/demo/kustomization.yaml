# For running the operator outside the cluster with its ServiceAccount. Without
# kube-controller-manager, as in the demo, ClusterRoles are not aggregated, so bind the labeled
# ClusterRoles to the ServiceAccount directly.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../crd
- ../../rbac
- ../../rbac-manager/permissions
- ../../webhook
components:
- ../../components/query-api
