# Replaces the package of the tutorial's Function with a stand-in from the demo's registry.
apiVersion: pkg.crossplane.io/v1beta1
kind: ImageConfig
metadata:
  name: tutorial
spec:
  matchImages:
  - prefix: xpkg.crossplane.io/crossplane-contrib/function-go-templating
  rewriteImage:
    prefix: ${REGISTRY}/acme/template-stand-in
