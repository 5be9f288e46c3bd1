apiVersion: example.org/v1
kind: App
metadata:
  name: shop-x7k2p
  uid: 11111111-2222-3333-4444-555555555555
  labels: {crossplane.io/claim-name: shop, crossplane.io/claim-namespace: team}
spec:
  writeConnectionSecretToRef: {namespace: team, name: login}
