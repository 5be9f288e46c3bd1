# Lets the metrics endpoint authenticate and authorize scrapers, and the webhooks check which names
# a user may see.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: crosswatch-metrics-auth
  labels:
    app.kubernetes.io/name: crosswatch
rules:
- apiGroups: [authentication.k8s.io]
  resources: [tokenreviews]
  verbs: [create]
- apiGroups: [authorization.k8s.io]
  resources: [subjectaccessreviews]
  verbs: [create]
