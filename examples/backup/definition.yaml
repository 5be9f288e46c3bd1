apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: databases.backup.example.org
spec:
  group: backup.example.org
  names: {kind: Database, plural: databases}
  scope: Namespaced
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
            required: [passwordSecretName, backupClaimName]
            properties:
              passwordSecretName:
                type: string
                description: A Secret with the key "password".
              backupClaimName:
                type: string
                description: The PersistentVolumeClaim that receives the final backup.
