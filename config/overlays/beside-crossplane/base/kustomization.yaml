# Moves the installation out of Crossplane's namespace. It is a separate step so that
# ../certificate_role.yaml stays there.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: crosswatch-system
resources:
- ../../../default
components:
- ../../../components/query-api
patches:
# This namespace contains no credentials and no package pods, so it is deleted with the overlay.
- patch: |-
    apiVersion: v1
    kind: Namespace
    metadata:
      name: crossplane-system
      labels:
        app.kubernetes.io/name: crosswatch
        crosswatch.io/keep: "false"
        pod-security.kubernetes.io/enforce: baseline
        pod-security.kubernetes.io/enforce-version: latest
        pod-security.kubernetes.io/warn: baseline
        pod-security.kubernetes.io/warn-version: latest
- patch: |-
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingWebhookConfiguration
    metadata:
      name: crosswatch-keep-namespace
    $patch: delete
