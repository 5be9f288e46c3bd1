---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: imageconfigs.pkg.crossplane.io
spec:
  group: pkg.crossplane.io
  names:
    categories:
    - crossplane
    kind: ImageConfig
    listKind: ImageConfigList
    plural: imageconfigs
    singular: imageconfig
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: ImageConfig configures how package images are pulled, verified
          and run.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: ImageConfigSpec configures matching images. For each setting,
              the longest matching prefix wins.
            properties:
              matchImages:
                description: MatchImages selects the images. One match is enough.
                items:
                  description: ImageMatch selects images.
                  properties:
                    prefix:
                      description: Prefix is a string prefix of the whole image reference.
                      type: string
                    type:
                      default: Prefix
                      description: Type of the match.
                      enum:
                      - Prefix
                      type: string
                  required:
                  - prefix
                  type: object
                type: array
                x-kubernetes-validations:
                - message: matchImages must have at least one entry
                  rule: size(self) > 0
              registry:
                description: Registry configures access to the registry.
                properties:
                  authentication:
                    description: Authentication provides credentials.
                    properties:
                      pullSecretRef:
                        description: PullSecretRef names a pull secret in the operator's
                          namespace.
                        properties:
                          name:
                            default: ""
                            description: |-
                              Name of the referent.
                              This field is effectively required, but due to backwards compatibility is
                              allowed to be empty. Instances of this type with an empty value here are
                              almost certainly wrong.
                              More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                            type: string
                        type: object
                        x-kubernetes-map-type: atomic
                    required:
                    - pullSecretRef
                    type: object
                type: object
              rewriteImage:
                description: RewriteImage redirects images. The other settings are
                  matched against the result.
                properties:
                  prefix:
                    description: Prefix replaces the matched prefix.
                    type: string
                required:
                - prefix
                type: object
              runtime:
                description: Runtime configures the package's pods.
                properties:
                  configRef:
                    description: ConfigRef overrides the package's runtimeConfigRef.
                    properties:
                      apiVersion:
                        default: pkg.crossplane.io/v1beta1
                        description: APIVersion of the configuration.
                        type: string
                      kind:
                        default: DeploymentRuntimeConfig
                        description: Kind of the configuration.
                        type: string
                      name:
                        description: Name of the configuration.
                        type: string
                    required:
                    - name
                    type: object
                type: object
              verification:
                description: Verification requires images to be signed.
                properties:
                  cosign:
                    description: Cosign configures the Cosign provider.
                    properties:
                      authorities:
                        description: Authorities are the trusted signers. One of them
                          must have signed the image.
                        items:
                          description: CosignAuthority is a trusted signer.
                          properties:
                            attestations:
                              description: Attestations requires a signed attestation
                                of any listed type instead of a signature.
                              items:
                                description: Attestation is an accepted type of attestation.
                                properties:
                                  name:
                                    description: Name identifies the attestation in
                                      messages.
                                    type: string
                                  predicateType:
                                    description: PredicateType is a URI or one of
                                      Cosign's short names, such as spdx.
                                    type: string
                                required:
                                - name
                                - predicateType
                                type: object
                              type: array
                            key:
                              description: Key trusts a public key.
                              properties:
                                hashAlgorithm:
                                  default: sha256
                                  description: HashAlgorithm is sha224, sha256, sha384
                                    or sha512.
                                  type: string
                                secretRef:
                                  description: SecretRef selects the PEM-encoded key.
                                  properties:
                                    key:
                                      description: Key in the Secret's data.
                                      type: string
                                    name:
                                      description: Name of the Secret.
                                      type: string
                                  required:
                                  - key
                                  - name
                                  type: object
                              required:
                              - hashAlgorithm
                              - secretRef
                              type: object
                            keyless:
                              description: Keyless trusts identities that Sigstore
                                certifies.
                              properties:
                                identities:
                                  description: Identities are the trusted identities.
                                    The certificate must match one.
                                  items:
                                    description: Identity matches the OIDC identity
                                      in a signing certificate.
                                    properties:
                                      issuer:
                                        description: Issuer is the exact OIDC issuer.
                                        type: string
                                      issuerRegExp:
                                        description: IssuerRegExp is a regular expression
                                          for the issuer.
                                        type: string
                                      subject:
                                        description: Subject is the exact subject.
                                        type: string
                                      subjectRegExp:
                                        description: SubjectRegExp is a regular expression
                                          for the subject.
                                        type: string
                                    type: object
                                  type: array
                                insecureIgnoreSCT:
                                  description: InsecureIgnoreSCT accepts certificates
                                    without a signed certificate timestamp.
                                  type: boolean
                              required:
                              - identities
                              type: object
                            name:
                              description: Name identifies the authority in messages.
                              type: string
                          required:
                          - name
                          type: object
                        type: array
                    required:
                    - authorities
                    type: object
                  provider:
                    description: Provider is the signature format.
                    enum:
                    - Cosign
                    type: string
                required:
                - provider
                type: object
            required:
            - matchImages
            type: object
        type: object
    served: true
    storage: true
    subresources: {}
