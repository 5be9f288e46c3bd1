namespace: platform
resources:
- ../../../../config/overlays/quickstart
