apiVersion: operations.example.org/v1
kind: Consumer
metadata:
  name: shop
  namespace: rotation
spec: {}
