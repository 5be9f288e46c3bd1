apiVersion: meta.pkg.crossplane.io/v1
kind: Provider
metadata:
  name: provider-storage
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: buckets.storage.example.org
spec:
  group: storage.example.org
  names: {kind: Bucket, plural: buckets, categories: [managed]}
  scope: Cluster
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            default: {}
            properties:
              forProvider:
                type: object
                properties:
                  description: {type: string}
                  encryptionKey: {type: string, pattern: "^[a-z0-9-]+$"}
                  region: {type: string}
              managementPolicies:
                type: array
                default: ["*"]
                items: {type: string, enum: ["*", Observe, Create, Update, Delete, LateInitialize]}
              deletionPolicy: {type: string, default: Delete, enum: [Delete, Orphan]}
              providerConfigRef:
                type: object
                default: {name: default}
                required: [name]
                properties:
                  name: {type: string}
              writeConnectionSecretToRef:
                type: object
                required: [namespace, name]
                properties:
                  namespace: {type: string}
                  name: {type: string}
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: logins.storage.example.org
spec:
  group: storage.example.org
  names: {kind: Login, plural: logins, categories: [managed]}
  scope: Cluster
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        required: [spec]
        properties:
          spec:
            type: object
            required: [forProvider]
            properties:
              forProvider:
                type: object
                properties:
                  bucket: {type: string}
                  owner: {type: string, enum: ["true", "false"]}
              managementPolicies:
                type: array
                default: ["*"]
                items: {type: string, enum: ["*", Observe, Create, Update, Delete, LateInitialize]}
              deletionPolicy: {type: string, default: Delete, enum: [Delete, Orphan]}
              providerConfigRef:
                type: object
                default: {name: default}
                required: [name]
                properties:
                  name: {type: string}
              writeConnectionSecretToRef:
                type: object
                required: [namespace, name]
                properties:
                  namespace: {type: string}
                  name: {type: string}
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: providerconfigs.storage.example.org
spec:
  group: storage.example.org
  names: {kind: ProviderConfig, plural: providerconfigs}
  scope: Cluster
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        required: [spec]
        properties:
          spec:
            type: object
            required: [root]
            properties:
              root: {type: string, pattern: ^/.+}
              defaults:
                type: object
                properties:
                  region: {type: string}
---
# The package manager replaces the name and the Service, and adds the CA bundle.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: validating-webhook-configuration
webhooks:
- name: buckets.storage.example.org
  admissionReviewVersions: [v1]
  sideEffects: None
  failurePolicy: Fail
  clientConfig:
    service: {namespace: system, name: webhook-service, path: /validate-bucket}
  rules:
  - {apiGroups: [storage.example.org], apiVersions: [v1], resources: [buckets], operations: [CREATE]}
