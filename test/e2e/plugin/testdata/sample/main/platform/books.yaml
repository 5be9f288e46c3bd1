apiVersion: shop.example.org/v1
kind: App
metadata: {name: books}
spec:
  resources:
    settings: {apiVersion: v1, kind: ConfigMap, metadata: {name: books}, data: {size: small}}
    storage:
      apiVersion: s3.aws.m.upbound.io/v1beta1
      kind: Bucket
      metadata: {name: books, annotations: {crossplane.io/external-name: invoices}}
      spec: {forProvider: {region: eu-west-1}}
