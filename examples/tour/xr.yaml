apiVersion: platform.example.org/v1
kind: LogStore
metadata:
  name: dev-01
  labels: {env: dev}
spec:
  description: Application logs
  storage: durable
