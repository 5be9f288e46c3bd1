apiVersion: example.org/v1
kind: Database
metadata:
  name: existing
  annotations: {crossplane.io/composition-resource-name: database}
  ownerReferences: [{apiVersion: example.org/v1, kind: App, name: shop, uid: "", controller: true}]
spec:
  writeConnectionSecretToRef: {name: connection}
status: {phase: Running}
---
apiVersion: v1
kind: Secret
metadata: {name: connection, namespace: team}
data: {password: c2VjcmV0}
---
apiVersion: v1
kind: ConfigMap
metadata:
  generateName: shop-
  annotations: {crossplane.io/composition-resource-name: obsolete}
