case: a Usage resolves its selector and labels the used object
contract: "Usages, setting up: reference, finalizer, details, label and owner"
given:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE, labels: {app: ID}}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: b-ID, namespace: NAMESPACE}}
- {apiVersion: protection.crossplane.io/v1beta1, kind: Usage, metadata: {name: ID, namespace: NAMESPACE}, spec: {of: {apiVersion: v1, kind: ConfigMap, resourceSelector: {matchLabels: {app: ID}}}, by: {apiVersion: v1, kind: ConfigMap, resourceRef: {name: b-ID}}}}
then:
- object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE, labels: {crossplane.io/in-use: "true"}}}
- object: {apiVersion: protection.crossplane.io/v1beta1, kind: Usage, metadata: {name: ID, namespace: NAMESPACE, finalizers: [usage.apiextensions.crossplane.io], annotations: {crossplane.io/usage-details: ConfigMap/b-ID uses ConfigMap/a-ID}, ownerReferences: [{kind: ConfigMap, name: b-ID}]}, spec: {of: {apiVersion: v1, kind: ConfigMap, resourceRef: {name: a-ID}}, by: {apiVersion: v1, kind: ConfigMap, resourceRef: {name: b-ID}}}}
steps:
- when:
  - delete: {apiVersion: v1, kind: ConfigMap, metadata: {name: b-ID, namespace: NAMESPACE}}
  then:
  - notFound: {apiVersion: protection.crossplane.io/v1beta1, kind: Usage, metadata: {name: ID, namespace: NAMESPACE}}
---
case: a Usage needs a reason or a using object
contract: "Usages: the schema requires by or reason, and by for a namespace in of"
steps:
- when:
  - {apply: {apiVersion: protection.crossplane.io/v1beta1, kind: Usage, metadata: {name: ID, namespace: NAMESPACE}, spec: {of: {apiVersion: v1, kind: ConfigMap, resourceRef: {name: a-ID}}}}, wantError: invalid}
  - {apply: {apiVersion: protection.crossplane.io/v1beta1, kind: Usage, metadata: {name: ID, namespace: NAMESPACE}, spec: {reason: pinned, of: {apiVersion: v1, kind: ConfigMap, resourceRef: {name: a, namespace: default}}}}, wantError: invalid}
---
case: a Usage denies a deletion and replays it
contract: "Usages, the webhook and deletion: the attempt is recorded, and replayed with replayDeletion"
given:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE}}
- {apiVersion: protection.crossplane.io/v1beta1, kind: Usage, metadata: {name: ID, namespace: NAMESPACE}, spec: {of: {apiVersion: v1, kind: ConfigMap, resourceRef: {name: a-ID}}, reason: still needed, replayDeletion: true}}
then:
- object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE, labels: {crossplane.io/in-use: "true"}}}
- object: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: crossplane-no-usages}, webhooks: [{name: nousages.protection.crossplane.io, failurePolicy: Fail}]}
steps:
- when:
  - {delete: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE}}, wantError: still needed}
  then:
  - object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE, annotations: {usage.crossplane.io/deletion-attempt-with-policy: Background}}}
- when:
  - delete: {apiVersion: protection.crossplane.io/v1beta1, kind: Usage, metadata: {name: ID, namespace: NAMESPACE}}
  then:
  - notFound: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE}}
---
case: a Usage that is no longer desired does not wait for its using object
contract: "Usages: the composer removes the composite label before it deletes a Usage"
pipeline: [{desire: {a: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE, labels: {app: ID}}}}, b: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: b-ID, namespace: NAMESPACE}}}, usage: {object: {apiVersion: protection.crossplane.io/v1beta1, kind: Usage, metadata: {name: ID, namespace: NAMESPACE}, spec: {of: {apiVersion: v1, kind: ConfigMap, resourceRef: {name: a-ID}}, by: {apiVersion: v1, kind: ConfigMap, resourceRef: {name: b-ID}}}}}}}]
then:
- object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE, labels: {crossplane.io/in-use: "true"}}}
steps:
- when:
  - pipeline: [{desire: {a: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE, labels: {app: ID}}}}, b: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: b-ID, namespace: NAMESPACE}}}}}]
  then:
  - notFound: {apiVersion: protection.crossplane.io/v1beta1, kind: Usage, metadata: {name: ID, namespace: NAMESPACE}}
  - object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a-ID, namespace: NAMESPACE, labels: {crossplane.io/in-use: ~absent}}}
  - object: {apiVersion: v1, kind: ConfigMap, metadata: {name: b-ID, namespace: NAMESPACE}}
