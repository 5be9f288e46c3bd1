# The default installation with the query API for kubectl crosswatch. make quickstart deploys it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../default
components:
- ../../components/query-api
