apiVersion: pkg.crossplane.io/v1beta1
kind: ImageConfig
metadata:
  name: test-template-function
spec:
  matchImages:
  - prefix: xpkg.crossplane.io/crossplane-contrib/function-go-templating
  rewriteImage:
    prefix: ${REGISTRY}/test-template-function-${VERSION}
