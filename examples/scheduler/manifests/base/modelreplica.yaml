# One replica of a model, usually composed by a ModelDeployment. Manually created replicas also
# count against a cluster's capacity.
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: modelreplicas.inference.example.org
spec:
  group: inference.example.org
  names:
    kind: ModelReplica
    plural: modelreplicas
    singular: modelreplica
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    referenceable: true
    additionalPrinterColumns:
    - name: GPUs
      type: integer
      jsonPath: .spec.gpus
    - name: Cluster
      type: string
      jsonPath: .spec.clusterName
    schema:
      openAPIV3Schema:
        description: One copy of a model, placed on a cluster or waiting for one.
        type: object
        required: [spec]
        properties:
          spec:
            type: object
            required: [gpus]
            properties:
              gpus:
                description: How many GPUs the replica needs.
                type: integer
                format: int64
                minimum: 1
              clusterName:
                description: >-
                  The InferenceCluster that the replica runs on. A replica
                  without one waits for capacity.
                type: string
                minLength: 1
