# Protects labeled resources in addition to the built-in kinds, and lets the pipelines of preview
# environments delete their volumes without a confirmation. The kustomization does not include this
# file, because an exemption is a standing consent to delete data.
apiVersion: crosswatch.io/v1alpha1
kind: ProtectionPolicy
metadata:
  name: platform
spec:
  protect:
  - selector:
      matchLabels:
        example.org/stores-data: "true"
  exempt:
  - namespaces: [preview-*]
    kinds:
    - group: ""
      kind: PersistentVolumeClaim
