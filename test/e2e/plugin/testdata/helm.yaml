# Adds an XR with a Helm Release to rehearsal.yaml.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: releases.helm.m.crossplane.io}
spec:
  group: helm.m.crossplane.io
  scope: Namespaced
  names: {kind: Release, plural: releases}
  versions:
  - {name: v1beta1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: releases, labels: {rbac.crossplane.io/aggregate-to-crossplane: "true"}}
rules:
- {apiGroups: [helm.m.crossplane.io], resources: [releases], verbs: ["*"]}
---
apiVersion: shop.example.org/v1
kind: App
metadata: {name: chart, namespace: shop}
spec:
  resources:
    db: {apiVersion: helm.m.crossplane.io/v1beta1, kind: Release, spec: {forProvider: {values: {replicas: 1, persistence: {size: 1Gi}}}}}
