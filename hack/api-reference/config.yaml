# Configures crd-ref-docs, which generates docs/reference/api.md.
processor:
  ignoreTypes: ['List$']
  ignoreFields: ['TypeMeta$']
