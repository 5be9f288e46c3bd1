namespace: shop
resources: [books.yaml]
