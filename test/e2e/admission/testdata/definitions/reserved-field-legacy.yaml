# A LegacyCluster XR has reserved fields directly under spec.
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
            properties: {resourceRefs: {type: string}, total: {type: integer}}
