apiVersion: example.org/v1
kind: App
metadata: {name: shop, namespace: team, deletionTimestamp: "2026-01-01T00:00:00Z"}
spec: {}
