# The API group is reserved.
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: bills.example.k8s.io
spec:
  group: example.k8s.io
  scope: Namespaced
  names:
    kind: Bill
    plural: bills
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
            properties: {total: {type: integer}}
