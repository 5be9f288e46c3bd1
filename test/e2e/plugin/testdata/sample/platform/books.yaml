apiVersion: shop.example.org/v1
kind: App
metadata: {name: books}
spec:
  resources:
    settings: {apiVersion: v1, kind: ConfigMap, metadata: {name: books}, data: {size: large}}
