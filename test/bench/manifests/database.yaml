# A managed resource of a protected kind, for the workload "servers". No provider serves it.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: databases.postgresql.sql.m.crossplane.io
spec:
  group: postgresql.sql.m.crossplane.io
  scope: Namespaced
  names: {kind: Database, plural: databases}
  versions:
  - name: v1alpha1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              managementPolicies: {type: array, items: {type: string}, default: ["*"]}
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
