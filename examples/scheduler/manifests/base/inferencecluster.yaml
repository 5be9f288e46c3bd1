# A cluster that runs models. The scheduler requires all clusters that an administrator has labeled
# ready: "true".
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: inferenceclusters.inference.example.org
spec:
  group: inference.example.org
  names:
    kind: InferenceCluster
    plural: inferenceclusters
    singular: inferencecluster
  scope: Cluster
  versions:
  - name: v1alpha1
    served: true
    referenceable: true
    additionalPrinterColumns:
    - name: GPUs
      type: integer
      jsonPath: .status.gpus
    - name: Schedulable
      type: string
      jsonPath: .metadata.labels.ready
    schema:
      openAPIV3Schema:
        description: >-
          A cluster that model replicas can be placed on while it has the label
          ready with the value "true".
        type: object
        required: [spec]
        properties:
          spec:
            type: object
            required: [gpus]
            properties:
              gpus:
                description: How many GPUs to provision.
                type: integer
                format: int64
                minimum: 0
          status:
            type: object
            properties:
              gpus:
                description: How many GPUs are provisioned, including those in use.
                type: integer
                format: int64
