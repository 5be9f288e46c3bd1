# Any replica can serve validation, Usages and the checks for protected data.
apiVersion: v1
kind: Service
metadata:
  name: crosswatch-webhook
  namespace: crossplane-system
  labels:
    app.kubernetes.io/name: crosswatch
spec:
  selector:
    app.kubernetes.io/name: crosswatch
  ports:
  - name: webhook
    port: 443
    targetPort: webhook
---
# Only the leader knows which XRs depend on an object. It labels its own pod.
apiVersion: v1
kind: Service
metadata:
  name: crosswatch-webhook-leader
  namespace: crossplane-system
  labels:
    app.kubernetes.io/name: crosswatch
spec:
  selector:
    app.kubernetes.io/name: crosswatch
    crosswatch.io/leader: "true"
  ports:
  - name: webhook
    port: 443
    targetPort: webhook
