# For function development: allows plaintext function endpoints and enables verbose console logs. Do
# not use it on a shared cluster, because any user who can annotate a Function can redirect the data
# that the operator sends to it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../default
patches:
- target:
    kind: Deployment
    name: crosswatch
  patch: |-
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --allow-development-functions
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --log-format=console
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --log-level=debug
