# The referenceable version is not served.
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
    served: false
    referenceable: true
    schema: {openAPIV3Schema: {type: object}}
