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
            properties:
              forProvider:
                type: object
                properties:
                  description: {type: string}
                  encryptionKey: {type: string, pattern: "^[a-z0-9-]+$"}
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
