apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: logstores.platform.example.org
spec:
  group: platform.example.org
  names: {kind: LogStore, plural: logstores}
  scope: Cluster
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
            required: [description]
            properties:
              description: {type: string}
              storage: {type: string, enum: [durable, none]}
