apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: modeldeployments.inference.example.org
spec:
  group: inference.example.org
  names:
    kind: ModelDeployment
    plural: modeldeployments
    singular: modeldeployment
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    referenceable: true
    additionalPrinterColumns:
    - name: Replicas
      type: integer
      jsonPath: .spec.replicas
    - name: Scheduled
      type: integer
      jsonPath: .status.scheduled
    - name: Unschedulable
      type: integer
      jsonPath: .status.unschedulable
    schema:
      openAPIV3Schema:
        description: A model that is served by a number of replicas.
        type: object
        required: [spec]
        properties:
          spec:
            type: object
            required: [replicas, gpusPerReplica]
            properties:
              replicas:
                description: How many replicas to run.
                type: integer
                format: int64
                minimum: 0
                maximum: 100
              gpusPerReplica:
                description: How many GPUs each replica needs.
                type: integer
                format: int64
                minimum: 1
          status:
            type: object
            properties:
              scheduled:
                description: How many replicas are placed on a cluster.
                type: integer
                format: int64
              unschedulable:
                description: How many replicas no ready cluster has room for.
                type: integer
                format: int64
