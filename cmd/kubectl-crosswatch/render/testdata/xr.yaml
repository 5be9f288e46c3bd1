apiVersion: example.org/v1
kind: App
metadata: {name: shop, namespace: team, labels: {tier: gold}}
spec: {bytes: 10000000000}
