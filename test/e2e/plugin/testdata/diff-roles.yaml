# No provider has installed these kinds, so no view role covers them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: diff-providers, labels: {crosswatch.io/aggregate-to-diff: "true"}}
rules:
- {apiGroups: [helm.m.crossplane.io], resources: [releases], verbs: [get, list, watch]}
- {apiGroups: [s3.aws.m.upbound.io], resources: [buckets], verbs: [get, list, watch]}
---
# The user "reader" may read Apps, but neither their resources nor the other XRs.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: reader}
rules:
- {apiGroups: [apps, apiextensions.k8s.io, apiextensions.crossplane.io, pkg.crossplane.io], resources: ["*"], verbs: [get, list, watch]}
- {apiGroups: [shop.example.org], resources: [apps], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [secrets], verbs: [get, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: reader}
roleRef: {kind: ClusterRole, name: reader}
subjects: [{kind: User, name: reader}]
---
# The user "viewer" may read what the shipped role reads, but cannot forward ports.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: viewer}
roleRef: {kind: ClusterRole, name: crosswatch-diff}
subjects: [{kind: User, name: viewer}]
---
# This denial has the status code and the words of a missing permission.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: reserved}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [configmaps], operations: [CREATE]}]
  validations:
  - expression: object.metadata.name != 'reserved'
    reason: Forbidden
    message: User "any" cannot create resource "configmaps" in API group "" at the cluster scope
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: reserved}
spec: {policyName: reserved, validationActions: [Deny]}
