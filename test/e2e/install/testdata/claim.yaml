# A claim whose XR has no Composition, and therefore reports Synced=False.
apiVersion: apiextensions.crossplane.io/v1
kind: CompositeResourceDefinition
metadata:
  name: xtickets.example.org
spec:
  group: example.org
  names: {kind: XTicket, plural: xtickets}
  claimNames: {kind: Ticket, plural: tickets}
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema: {type: object}
---
apiVersion: example.org/v1
kind: Ticket
metadata:
  namespace: default
  name: first
spec: {}
