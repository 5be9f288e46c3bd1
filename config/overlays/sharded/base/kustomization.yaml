# The installation that every shard is derived from. Use another variant, such as ha, or add
# components and patches here, so that all shards have the same image and flags.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../quickstart
