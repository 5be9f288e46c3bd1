# Installs the default shard and the shards a and b. See docs/operate/scaling.md.
#
#   kubectl apply -k config/overlays/sharded
#   kubectl label xrd NAME crosswatch.io/shard=a
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- base
- a
- b
