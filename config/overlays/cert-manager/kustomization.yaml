# Installs Crosswatch with a webhook certificate that cert-manager manages:
#
#   kubectl apply -k config/overlays/cert-manager
#
# The CA is self-signed. To use your own, change the Certificate's issuerRef and remove the Issuers.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../default
- certificate.yaml
patches:
- target:
    kind: Deployment
    name: crosswatch
  patch: |-
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --webhook-certificate-secret=crosswatch-webhook
