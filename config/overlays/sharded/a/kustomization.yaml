# To add a shard, copy this directory and change the three marked lines.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../base
components:
- ../../../components/shard
nameSuffix: -a # shard name
labels:
- includeSelectors: true
  pairs:
    crosswatch.io/shard: a # shard name
patches:
- target:
    kind: Service
    name: crosswatch-webhook-leader
  patch: |-
    - op: replace
      path: /spec/selector/crosswatch.io~1leader
      value: shard-a # shard name
