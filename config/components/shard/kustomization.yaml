# Reduces an installation to the objects that each additional shard needs its own copy of.
# config/overlays/sharded shows how to use it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target:
    kind: Deployment|Service|NetworkPolicy|PodDisruptionBudget
    name: crosswatch(-metrics|-webhook-leader)?
  patch: |-
    - op: add
      path: /metadata/labels/app.kubernetes.io~1component
      value: shard
- target:
    labelSelector: app.kubernetes.io/component!=shard
  patch: |-
    apiVersion: v1
    kind: Any
    metadata:
      name: any
    $patch: delete
- target:
    kind: Deployment
  patch: |-
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --shard=$(SHARD)
    - op: add
      path: /spec/template/spec/containers/0/env/-
      value: {name: SHARD, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: "metadata.labels['crosswatch.io/shard']"}}}
# The default Deployment's selector is immutable, so other shards need a different name label.
labels:
- includeSelectors: true
  pairs:
    app.kubernetes.io/name: crosswatch-shard
# Set the metrics Service's own label back to crosswatch, which the ServiceMonitor selects. A patch
# would run before the labels above.
replacements:
- source:
    kind: Deployment
    fieldPath: spec.template.spec.containers.0.name
  targets:
  - select:
      name: crosswatch-metrics
    fieldPaths:
    - metadata.labels.[app.kubernetes.io/name]
