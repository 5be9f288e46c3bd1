# Argo CD's API server, which does not run, would create this project.
apiVersion: argoproj.io/v1alpha1
kind: AppProject
metadata: {name: default, namespace: argocd}
spec:
  sourceRepos: ["*"]
  destinations: [{server: "*", namespace: "*"}]
  clusterResourceWhitelist: [{group: "*", kind: "*"}]
---
# The remaining objects stand in for those of the AWS provider.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: buckets.s3.aws.upbound.io}
spec:
  group: s3.aws.upbound.io
  names: {kind: Bucket, plural: buckets, categories: [managed]}
  scope: Cluster
  versions:
  - name: v1beta1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
          spec:
            type: object
            properties:
              forProvider: {type: object, additionalProperties: {type: string}}
              managementPolicies: {type: array, default: ["*"], items: {type: string}}
              deletionPolicy: {type: string, default: Delete}
              providerConfigRef: {type: object, default: {name: default}, properties: {name: {type: string}}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: providerconfigs.aws.upbound.io}
spec:
  group: aws.upbound.io
  names: {kind: ProviderConfig, plural: providerconfigs}
  scope: Cluster
  versions:
  - name: v1beta1
    served: true
    storage: true
    schema:
      openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: buckets
  labels: {rbac.crossplane.io/aggregate-to-crossplane: "true"}
rules:
- {apiGroups: [s3.aws.upbound.io], resources: [buckets], verbs: ["*"]}
