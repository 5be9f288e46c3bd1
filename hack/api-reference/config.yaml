# Configures crd-ref-docs, which generates docs/api.md.
processor:
  ignoreTypes: ['List$']
  ignoreFields: ['TypeMeta$']
