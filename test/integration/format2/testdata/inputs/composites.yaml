# Each Secret has one entry.
apiVersion: platform.example.org/v1
kind: App
metadata: {namespace: team-a, name: single}
spec:
  resources:
    db:
      apiVersion: s3.aws.m.upbound.io/v1beta1
      kind: Bucket
      metadata: {name: single-db, annotations: {crossplane.io/external-name: single-db}}
      spec:
        managementPolicies: [Observe, Create, Update, LateInitialize]
        forProvider: {passwordSecretRef: {name: single-password, key: password}}
        writeConnectionSecretToRef: {name: single-connection}
    password: {apiVersion: v1, kind: Secret, metadata: {name: single-password}}
---
# The test deletes this XR and the next while no operator runs.
apiVersion: platform.example.org/v1
kind: App
metadata: {namespace: team-a, name: background}
spec:
  resources:
    db:
      apiVersion: s3.aws.m.upbound.io/v1beta1
      kind: Bucket
      metadata: {name: background-db, annotations: {crossplane.io/external-name: background-db}}
      spec:
        managementPolicies: [Observe, Create, Update, LateInitialize]
        forProvider: {passwordSecretRef: {name: background-password, key: password}}
        writeConnectionSecretToRef: {name: background-connection}
    password: {apiVersion: v1, kind: Secret, metadata: {name: background-password}}
---
apiVersion: platform.example.org/v1
kind: App
metadata: {namespace: team-a, name: foreground}
spec:
  resources:
    db:
      apiVersion: s3.aws.m.upbound.io/v1beta1
      kind: Bucket
      metadata: {name: foreground-db, annotations: {crossplane.io/external-name: foreground-db}}
      spec:
        managementPolicies: [Observe, Create, Update, LateInitialize]
        forProvider: {passwordSecretRef: {name: foreground-password, key: password}}
        writeConnectionSecretToRef: {name: foreground-connection}
    password: {apiVersion: v1, kind: Secret, metadata: {name: foreground-password}}
    settings: {apiVersion: v1, kind: ConfigMap, metadata: {name: foreground-settings}}
---
# The Secret has the entries of two living managed resources.
apiVersion: platform.example.org/v1
kind: App
metadata: {namespace: team-a, name: double}
spec:
  omit: [other]
  resources:
    db:
      apiVersion: s3.aws.m.upbound.io/v1beta1
      kind: Bucket
      metadata: {name: double-db, annotations: {crossplane.io/external-name: double-db}}
      spec:
        managementPolicies: [Observe, Create, Update, LateInitialize]
        forProvider: {passwordSecretRef: {name: double-password, key: password}}
    other:
      apiVersion: s3.aws.m.upbound.io/v1beta1
      kind: Bucket
      metadata: {name: double-other, annotations: {crossplane.io/external-name: double-other}}
      spec:
        managementPolicies: [Observe, Create, Update, LateInitialize]
        forProvider: {passwordSecretRef: {name: double-password, key: password}}
    password: {apiVersion: v1, kind: Secret, metadata: {name: double-password}}
---
# The Secret has the entries of a living managed resource and of a pruned one.
apiVersion: platform.example.org/v1
kind: App
metadata: {namespace: team-a, name: pruned}
spec:
  omit: [other]
  resources:
    db:
      apiVersion: s3.aws.m.upbound.io/v1beta1
      kind: Bucket
      metadata: {name: pruned-db, annotations: {crossplane.io/external-name: pruned-db}}
      spec:
        managementPolicies: [Observe, Create, Update, LateInitialize]
        forProvider: {passwordSecretRef: {name: pruned-password, key: password}}
    other:
      apiVersion: s3.aws.m.upbound.io/v1beta1
      kind: Bucket
      metadata: {name: pruned-other, annotations: {crossplane.io/external-name: pruned-other}}
      spec:
        managementPolicies: [Observe, Create, Update, LateInitialize]
        forProvider: {passwordSecretRef: {name: pruned-password, key: password}}
    password: {apiVersion: v1, kind: Secret, metadata: {name: pruned-password}}
---
# This XR and the next end up with one bucket.
apiVersion: platform.example.org/v1
kind: App
metadata: {namespace: team-a, name: first}
spec:
  resources:
    db:
      apiVersion: s3.aws.m.upbound.io/v1beta1
      kind: Bucket
      metadata: {name: first-db, annotations: {crossplane.io/external-name: shared}}
      spec:
        forProvider: {}
---
apiVersion: platform.example.org/v1
kind: App
metadata: {namespace: team-a, name: second}
spec:
  resources:
    db:
      apiVersion: s3.aws.m.upbound.io/v1beta1
      kind: Bucket
      metadata: {name: second-db, annotations: {crossplane.io/external-name: second-db}}
      spec:
        forProvider: {}
---
apiVersion: platform.example.org/v1
kind: Team
metadata: {namespace: team-a, name: payments}
spec:
  resources:
    db:
      apiVersion: s3.aws.upbound.io/v1beta1
      kind: Bucket
      metadata: {name: payments-db, labels: {example.org/test: team-a}}
      spec:
        deletionPolicy: Orphan
        forProvider: {autoGeneratePassword: true, passwordSecretRef: {namespace: crossplane-system, name: payments-password, key: password}}
        writeConnectionSecretToRef: {namespace: crossplane-system, name: payments-connection}
