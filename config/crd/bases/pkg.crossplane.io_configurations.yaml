---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: configurations.pkg.crossplane.io
spec:
  group: pkg.crossplane.io
  names:
    categories:
    - crossplane
    - pkg
    kind: Configuration
    listKind: ConfigurationList
    plural: configurations
    singular: configuration
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=='Installed')].status
      name: INSTALLED
      type: string
    - jsonPath: .status.conditions[?(@.type=='Healthy')].status
      name: HEALTHY
      type: string
    - jsonPath: .spec.package
      name: PACKAGE
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    name: v1
    schema:
      openAPIV3Schema:
        description: Configuration installs XRDs, Compositions and the packages that
          they depend on.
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
            description: ConfigurationSpec is the desired state of a Configuration.
            properties:
              commonAnnotations:
                additionalProperties:
                  type: string
                description: CommonAnnotations are added to every object that the
                  package installs.
                type: object
              commonLabels:
                additionalProperties:
                  type: string
                description: CommonLabels are added to every object that the package
                  installs.
                type: object
              ignoreCrossplaneConstraints:
                default: false
                description: IgnoreCrossplaneConstraints ignores the package's Crossplane
                  version constraint.
                type: boolean
              package:
                description: Package is the fully qualified reference of the package's
                  OCI image. Only a Function can omit it.
                type: string
                x-kubernetes-validations:
                - message: package must be an image with registry and tag or digest,
                    such as registry.example.org/team/package:v1.0.0
                  rule: self.matches('^[^\\.\\/]+(\\.[^\\.\\/]+)+(\\/[^\\/:@]+)+(:[^:@]+(@sha256.+)?|@sha256.+)$')
              packagePullPolicy:
                default: IfNotPresent
                description: PackagePullPolicy for the image.
                type: string
              packagePullSecrets:
                description: PackagePullSecrets for the image.
                items:
                  description: |-
                    LocalObjectReference contains enough information to let you locate the
                    referenced object inside the same namespace.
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
                type: array
              revisionActivationPolicy:
                default: Automatic
                description: |-
                  RevisionActivationPolicy specifies whether new revisions are activated automatically or
                  manually.
                type: string
              revisionHistoryLimit:
                default: 1
                description: RevisionHistoryLimit is the number of inactive revisions
                  to retain. 0 retains all.
                format: int64
                type: integer
              skipDependencyResolution:
                default: false
                description: SkipDependencyResolution installs the package without
                  its dependencies.
                type: boolean
            type: object
            x-kubernetes-validations:
            - fieldPath: .package
              message: set the image to install
              reason: FieldValueRequired
              rule: has(self.__package__)
          status:
            default:
              observedGeneration: -1
            description: PackageStatus is the observed state of a package.
            properties:
              appliedImageConfigRefs:
                description: AppliedImageConfigRefs name configurations that changed
                  how the package was fetched.
                items:
                  description: ImageConfigReference names a configuration that changed
                    how a package was fetched.
                  properties:
                    name:
                      description: Name of the configuration.
                      type: string
                    reason:
                      description: Reason it was applied for.
                      type: string
                  required:
                  - name
                  - reason
                  type: object
                type: array
              conditions:
                description: Conditions of the object.
                items:
                  description: Condition is one aspect of an object's state, as last
                    observed.
                  properties:
                    lastTransitionTime:
                      description: LastTransitionTime is when this condition last
                        changed.
                      format: date-time
                      type: string
                    message:
                      description: Message is a human-readable explanation of the
                        status.
                      type: string
                    observedGeneration:
                      description: ObservedGeneration is the metadata.generation that
                        the condition was derived from.
                      format: int64
                      type: integer
                    reason:
                      description: Reason is a machine-readable, CamelCase explanation
                        of the status.
                      type: string
                    status:
                      description: Status is True, False or Unknown.
                      type: string
                    type:
                      description: Type of the condition; at most one of each type
                        applies to an object.
                      type: string
                  required:
                  - lastTransitionTime
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              currentIdentifier:
                description: CurrentIdentifier is the spec.package from which CurrentRevision
                  was created.
                type: string
              currentRevision:
                description: CurrentRevision is the name of the newest revision.
                type: string
              observedGeneration:
                default: -1
                description: ObservedGeneration is the metadata.generation that the
                  status describes, or -1 if there is none.
                format: int64
                type: integer
              resolvedPackage:
                description: ResolvedPackage is the image that is used for spec.package.
                type: string
            type: object
        type: object
    served: true
    storage: true
    subresources:
      status: {}
