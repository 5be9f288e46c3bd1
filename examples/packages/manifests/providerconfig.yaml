apiVersion: storage.example.org/v1
kind: ProviderConfig
metadata:
  name: default
spec:
  root: ${ROOT}
