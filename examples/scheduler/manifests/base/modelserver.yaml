# The workload of a ModelReplica. It stands in for a provider's managed resource.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: modelservers.inference.example.org
spec:
  group: inference.example.org
  names:
    kind: ModelServer
    listKind: ModelServerList
    plural: modelservers
    singular: modelserver
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              clusterName:
                description: The cluster to run on. If empty, the server stops.
                type: string
          status:
            type: object
            properties:
              clusterName:
                description: The cluster on which the server has started.
                type: string
