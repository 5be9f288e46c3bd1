apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: stores
  annotations:
    argocd.argoproj.io/sync-wave: "1"
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  compositeTypeRef: {apiVersion: platform.example.org/v1, kind: XStore}
  mode: Pipeline
  pipeline:
  - step: compose
    functionRef: {name: function-patch-and-transform}
    input:
      apiVersion: pt.fn.crossplane.io/v1beta1
      kind: Resources
      resources:
      - name: data
        base: {apiVersion: s3.aws.upbound.io/v1beta1, kind: Bucket}
        patches:
        - {type: FromCompositeFieldPath, fromFieldPath: spec.region, toFieldPath: spec.forProvider.region}
        # The namespace keeps the buckets of two teams apart.
        # S3 names are global, so use the XR's name, which has a generated suffix.
        - type: CombineFromComposite
          combine:
            variables: [{fromFieldPath: spec.claimRef.namespace}, {fromFieldPath: metadata.name}]
            strategy: string
            string: {fmt: "%s.%s-data"}
          toFieldPath: metadata.annotations[crossplane.io/external-name]
      - name: exports
        base: {apiVersion: s3.aws.upbound.io/v1beta1, kind: Bucket}
        patches:
        - {type: FromCompositeFieldPath, fromFieldPath: spec.region, toFieldPath: spec.forProvider.region}
        - type: CombineFromComposite
          combine:
            variables: [{fromFieldPath: spec.claimRef.namespace}, {fromFieldPath: metadata.name}]
            strategy: string
            string: {fmt: "%s.%s-exports"}
          toFieldPath: metadata.annotations[crossplane.io/external-name]
