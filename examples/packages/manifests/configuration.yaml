apiVersion: meta.pkg.crossplane.io/v1
kind: Configuration
metadata:
  name: platform
spec:
  crossplane:
    version: ">=v1.14.0-0"
  dependsOn:
  - apiVersion: pkg.crossplane.io/v1
    kind: Provider
    package: ${REGISTRY}/acme/provider-storage
    version: "~${VERSION}"
  - apiVersion: pkg.crossplane.io/v1
    kind: Function
    package: ${REGISTRY}/acme/function-patch
    version: ">=v1.0.0"
  - apiVersion: pkg.crossplane.io/v1
    kind: Function
    package: ${REGISTRY}/acme/function-ready
    version: ">=v1.0.0"
---
apiVersion: apiextensions.crossplane.io/v1
kind: CompositeResourceDefinition
metadata:
  name: xarchives.platform.example.org
spec:
  group: platform.example.org
  names: {kind: XArchive, plural: xarchives}
  claimNames: {kind: Archive, plural: archives}
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            required: [team]
            properties:
              team: {type: string}
          status:
            type: object
            properties:
              bucket: {type: object, additionalProperties: {type: string}}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: archive
spec:
  compositeTypeRef: {apiVersion: platform.example.org/v1, kind: XArchive}
  mode: Pipeline
  pipeline:
  - step: compose
    functionRef: {name: acme-function-patch}
    input:
      apiVersion: patch.example.org/v1
      kind: Resources
      resources:
      - name: bucket
        base: {apiVersion: storage.example.org/v1, kind: Bucket}
        patches:
        # The namespace keeps the buckets of two teams apart.
        - type: CombineFromComposite
          combine:
            variables: [{fromFieldPath: spec.claimRef.namespace}, {fromFieldPath: spec.claimRef.name}]
            strategy: string
            string: {fmt: "%s.%s"}
          toFieldPath: metadata.annotations[crossplane.io/external-name]
        - fromFieldPath: spec.team
          toFieldPath: spec.forProvider.description
          transforms: [{type: string, string: {fmt: "%v on platform ${VERSION}"}}]
        - {type: ToCompositeFieldPath, fromFieldPath: status.atProvider, toFieldPath: status.bucket}
  - step: ready
    functionRef: {name: acme-function-ready}
