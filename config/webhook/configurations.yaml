# The operator populates these configurations at runtime. It has no permission to create or update
# any others.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: crosswatch-validation
  labels:
    app.kubernetes.io/name: crosswatch
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: crosswatch-deletion
  labels:
    app.kubernetes.io/name: crosswatch
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: crossplane-no-usages
  labels:
    app.kubernetes.io/name: crosswatch
