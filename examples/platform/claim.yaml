apiVersion: platform.example.org/v1
kind: Shop
metadata:
  name: books
spec:
  size: large
