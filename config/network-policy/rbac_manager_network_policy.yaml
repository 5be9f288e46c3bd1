# Restricts ingress to the RBAC manager to metrics. See network_policy.yaml.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: crosswatch-rbac-manager
  namespace: crossplane-system
  labels:
    app.kubernetes.io/name: crosswatch-rbac-manager
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: crosswatch-rbac-manager
  policyTypes: [Ingress]
  ingress:
  # kubectl label namespace monitoring metrics=enabled
  - from:
    - namespaceSelector:
        matchLabels:
          metrics: enabled
    ports:
    - port: 8443
      protocol: TCP
