# Pipelines read connection Secrets, credentials, and the Secrets that they compose or require. This
# role reads all Secrets, including the credentials of providers and any stored tokens. Without it,
# the preview of an XR that uses a Secret is incomplete.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: crosswatch-diff-secrets
  labels:
    crosswatch.io/aggregate-to-diff: "true"
rules:
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, list, watch]
