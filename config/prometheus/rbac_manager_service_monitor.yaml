# See service_monitor.yaml for authentication and certificate verification.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: crosswatch-rbac-manager
  labels:
    app.kubernetes.io/name: crosswatch-rbac-manager
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: crosswatch-rbac-manager
  endpoints:
  - port: metrics
    scheme: https
    bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
    tlsConfig:
      insecureSkipVerify: true
