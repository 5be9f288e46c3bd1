# A CRD with this name exists and was not generated from an XRD.
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: carts.shop.example.org
spec:
  group: shop.example.org
  scope: Namespaced
  names:
    kind: Cart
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
