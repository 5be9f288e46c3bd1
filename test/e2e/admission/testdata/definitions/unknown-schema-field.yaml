# The schema has a misspelled keyword.
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: bills.shop.example.org
spec:
  group: shop.example.org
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
            properties: {total: {type: integer, minimun: 1}}
