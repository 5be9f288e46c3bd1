# The operator's ServiceAccount and permissions. role.yaml is generated from kubebuilder markers.
#
# To use another ServiceAccount, also patch the subject in config/manager/flow_schema.yaml. To use
# another namespace with config/overlays/cert-manager, also patch the Certificate's dnsNames.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- namespace.yaml
- service_account.yaml
- role.yaml
- role_binding.yaml
- composites_user_roles.yaml
- composed_role.yaml
- composed_role_binding.yaml
- user_roles.yaml
- crossplane_roles.yaml
- metrics_auth_role.yaml
- metrics_auth_role_binding.yaml
- metrics_reader_role.yaml
