# A claim reserves more fields than its XR.
apiVersion: apiextensions.crossplane.io/v1
kind: CompositeResourceDefinition
metadata:
  name: bills.shop.example.org
spec:
  group: shop.example.org
  claimNames: {kind: BillClaim, plural: billclaims}
  scope: LegacyCluster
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
            properties: {resourceRef: {type: string}, total: {type: integer}}
