# An unrelated CRD has the name of the claim CRD.
apiVersion: apiextensions.crossplane.io/v1
kind: CompositeResourceDefinition
metadata:
  name: bills.shop.example.org
spec:
  group: shop.example.org
  scope: LegacyCluster
  names:
    kind: Bill
    plural: bills
  claimNames:
    kind: BillClaim
    plural: carts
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
