# Adds the shards a and b to the installation of make quickstart. See docs/operate/scaling.md.
#
#   make deploy CONFIG=config/overlays/sharded IMG=IMAGE
#   kubectl label xrd NAME crosswatch.io/shard=a
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- base
- a
- b
