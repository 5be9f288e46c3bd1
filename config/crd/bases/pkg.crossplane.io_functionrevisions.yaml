---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: functionrevisions.pkg.crossplane.io
spec:
  group: pkg.crossplane.io
  names:
    categories:
    - crossplane
    - pkgrev
    kind: FunctionRevision
    listKind: FunctionRevisionList
    plural: functionrevisions
    singular: functionrevision
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=='RevisionHealthy')].status
      name: HEALTHY
      type: string
    - jsonPath: .status.conditions[?(@.type=='RuntimeHealthy')].status
      name: RUNTIME-HEALTHY
      type: string
    - jsonPath: .status.conditions[?(@.type=='RuntimeActive')].status
      name: RUNTIME-ACTIVE
      type: string
    - jsonPath: .spec.image
      name: IMAGE
      type: string
    - jsonPath: .spec.desiredState
      name: STATE
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    - jsonPath: .spec.revision
      name: REVISION
      priority: 1
      type: string
    - jsonPath: .status.foundDependencies
      name: DEP-FOUND
      priority: 1
      type: string
    - jsonPath: .status.installedDependencies
      name: DEP-INSTALLED
      priority: 1
      type: string
    name: v1
    schema:
      openAPIV3Schema:
        description: FunctionRevision is one version of a Function.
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
            description: FunctionRevisionSpec is the desired state of a FunctionRevision.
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
              desiredState:
                description: DesiredState is Active or Inactive.
                type: string
              ignoreCrossplaneConstraints:
                default: false
                description: IgnoreCrossplaneConstraints ignores the package's Crossplane
                  version constraint.
                type: boolean
              image:
                description: Image is the package's OCI image.
                type: string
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
              revision:
                description: Revision number; the highest is the newest.
                format: int64
                type: integer
              runtimeConfigRef:
                default:
                  name: default
                description: RuntimeConfigRef references the package's DeploymentRuntimeConfig.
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
              skipDependencyResolution:
                default: false
                description: SkipDependencyResolution installs the package without
                  its dependencies.
                type: boolean
              tlsClientSecretName:
                description: TLSClientSecretName names the Secret that contains the
                  package's client certificate.
                type: string
              tlsServerSecretName:
                description: TLSServerSecretName names the Secret that contains the
                  package's serving certificate.
                type: string
            required:
            - desiredState
            - image
            - revision
            type: object
          status:
            description: FunctionRevisionStatus is the observed state of a FunctionRevision.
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
              capabilities:
                description: Capabilities that the package declares. Empty if unknown.
                items:
                  type: string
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
              endpoint:
                description: Endpoint is the gRPC target at which the function is
                  called.
                type: string
              foundDependencies:
                description: FoundDependencies is how many dependencies the package
                  declares.
                format: int64
                type: integer
              installedDependencies:
                description: InstalledDependencies is the number of installed dependencies.
                format: int64
                type: integer
              invalidDependencies:
                description: InvalidDependencies is the number of dependencies installed
                  at an incompatible version.
                format: int64
                type: integer
              objectRefs:
                description: ObjectRefs name the objects that the revision installed.
                items:
                  description: ObjectReference names an object that a revision installed.
                  properties:
                    apiVersion:
                      description: APIVersion of the object.
                      type: string
                    kind:
                      description: Kind of the object.
                      type: string
                    name:
                      description: Name of the object.
                      type: string
                    uid:
                      description: UID of the object.
                      type: string
                  required:
                  - apiVersion
                  - kind
                  - name
                  type: object
                type: array
              resolvedImage:
                description: ResolvedImage is the image that is used for spec.image.
                type: string
              revisionEndpoint:
                description: RevisionEndpoint reaches only this revision's pods.
                type: string
              tlsClientSecretName:
                description: TLSClientSecretName names the Secret that contains the
                  package's client certificate.
                type: string
              tlsServerSecretName:
                description: TLSServerSecretName names the Secret that contains the
                  package's serving certificate.
                type: string
            type: object
        type: object
    served: true
    storage: true
    subresources:
      status: {}
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=='RevisionHealthy')].status
      name: HEALTHY
      type: string
    - jsonPath: .status.conditions[?(@.type=='RuntimeHealthy')].status
      name: RUNTIME-HEALTHY
      type: string
    - jsonPath: .status.conditions[?(@.type=='RuntimeActive')].status
      name: RUNTIME-ACTIVE
      type: string
    - jsonPath: .spec.image
      name: IMAGE
      type: string
    - jsonPath: .spec.desiredState
      name: STATE
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    - jsonPath: .spec.revision
      name: REVISION
      priority: 1
      type: string
    - jsonPath: .status.foundDependencies
      name: DEP-FOUND
      priority: 1
      type: string
    - jsonPath: .status.installedDependencies
      name: DEP-INSTALLED
      priority: 1
      type: string
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: FunctionRevision is one version of a Function.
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
            description: FunctionRevisionSpec is the desired state of a FunctionRevision.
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
              desiredState:
                description: DesiredState is Active or Inactive.
                type: string
              ignoreCrossplaneConstraints:
                default: false
                description: IgnoreCrossplaneConstraints ignores the package's Crossplane
                  version constraint.
                type: boolean
              image:
                description: Image is the package's OCI image.
                type: string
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
              revision:
                description: Revision number; the highest is the newest.
                format: int64
                type: integer
              runtimeConfigRef:
                default:
                  name: default
                description: RuntimeConfigRef references the package's DeploymentRuntimeConfig.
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
              skipDependencyResolution:
                default: false
                description: SkipDependencyResolution installs the package without
                  its dependencies.
                type: boolean
              tlsClientSecretName:
                description: TLSClientSecretName names the Secret that contains the
                  package's client certificate.
                type: string
              tlsServerSecretName:
                description: TLSServerSecretName names the Secret that contains the
                  package's serving certificate.
                type: string
            required:
            - desiredState
            - image
            - revision
            type: object
          status:
            description: FunctionRevisionStatus is the observed state of a FunctionRevision.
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
              capabilities:
                description: Capabilities that the package declares. Empty if unknown.
                items:
                  type: string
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
              endpoint:
                description: Endpoint is the gRPC target at which the function is
                  called.
                type: string
              foundDependencies:
                description: FoundDependencies is how many dependencies the package
                  declares.
                format: int64
                type: integer
              installedDependencies:
                description: InstalledDependencies is the number of installed dependencies.
                format: int64
                type: integer
              invalidDependencies:
                description: InvalidDependencies is the number of dependencies installed
                  at an incompatible version.
                format: int64
                type: integer
              objectRefs:
                description: ObjectRefs name the objects that the revision installed.
                items:
                  description: ObjectReference names an object that a revision installed.
                  properties:
                    apiVersion:
                      description: APIVersion of the object.
                      type: string
                    kind:
                      description: Kind of the object.
                      type: string
                    name:
                      description: Name of the object.
                      type: string
                    uid:
                      description: UID of the object.
                      type: string
                  required:
                  - apiVersion
                  - kind
                  - name
                  type: object
                type: array
              resolvedImage:
                description: ResolvedImage is the image that is used for spec.image.
                type: string
              revisionEndpoint:
                description: RevisionEndpoint reaches only this revision's pods.
                type: string
              tlsClientSecretName:
                description: TLSClientSecretName names the Secret that contains the
                  package's client certificate.
                type: string
              tlsServerSecretName:
                description: TLSServerSecretName names the Secret that contains the
                  package's serving certificate.
                type: string
            type: object
        type: object
    served: true
    storage: false
    subresources:
      status: {}
