# This XR is deleted and applied again, so its generated password has no owner.
apiVersion: platform.example.org/v1
kind: App
metadata: {namespace: team-a, name: recreated}
spec:
  resources:
    db:
      apiVersion: s3.aws.m.upbound.io/v1beta1
      kind: Bucket
      metadata: {name: recreated-db, annotations: {crossplane.io/external-name: recreated-db}}
      spec:
        managementPolicies: [Observe, Create, Update, LateInitialize]
        forProvider: {autoGeneratePassword: true, passwordSecretRef: {name: recreated-password, key: password}}
