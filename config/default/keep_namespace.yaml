# Denies the deletion of the namespaces that contain credentials. See docs/start/install.md.
#
# No server exists, so every request that matches fails. The operator creates an admission policy
# with the same name and rule, which outlives these manifests. A policy cannot replace this object:
# it takes up to a second to load, and pruning starts sooner.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: crosswatch-keep-namespace
  annotations:
    argocd.argoproj.io/sync-wave: "-1" # before Argo CD prunes
  labels:
    app.kubernetes.io/name: crosswatch
webhooks:
- name: keep-namespace.crosswatch.io
  admissionReviewVersions: [v1]
  sideEffects: None
  failurePolicy: Fail
  timeoutSeconds: 1
  clientConfig:
    # kubectl prints this URL in its error.
    url: https://denied.invalid/to-delete-this-namespace-and-its-secrets/label-it/crosswatch.io/keep=false
  rules:
  - apiGroups: [""]
    apiVersions: [v1]
    operations: [DELETE]
    resources: [namespaces]
    scope: "*"
  matchConditions:
  - name: kept
    expression: >-
      oldObject.metadata.?labels[?"crosswatch.io/keep"].orValue(string(oldObject.metadata.name == "crossplane-system")) == "true"
