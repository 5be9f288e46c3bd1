# The recording has only the Secrets of this XR. The test applies it again.
apiVersion: platform.example.org/v1
kind: App
metadata: {namespace: team-a, name: gone}
spec:
  resources:
    db:
      apiVersion: s3.aws.m.upbound.io/v1beta1
      kind: Bucket
      metadata: {name: gone-db, annotations: {crossplane.io/external-name: gone-db}}
      spec:
        managementPolicies: [Observe, Create, Update, LateInitialize]
        forProvider: {passwordSecretRef: {name: gone-password, key: password}}
        writeConnectionSecretToRef: {name: gone-connection}
    password: {apiVersion: v1, kind: Secret, metadata: {name: gone-password}}
