# Limits the RBAC manager's use of the escalate and bind verbs to the roles that it generates.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: crosswatch-rbac
  labels:
    app.kubernetes.io/name: crosswatch-rbac-manager
spec:
  failurePolicy: Fail
  # Defaults are explicit to avoid conflicts when switching from client-side to server-side apply.
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - apiGroups: [rbac.authorization.k8s.io]
      apiVersions: [v1]
      operations: [CREATE, UPDATE, DELETE]
      resources: [clusterroles, clusterrolebindings]
      scope: "*"
  matchConditions:
  - name: rbac-manager
    expression: request.userInfo.username.matches("^system:serviceaccount:[^:]+:crosswatch-rbac-manager$")
  variables:
  - name: target
    expression: "dyn(object != null ? object : oldObject)"
  - name: isDelete
    expression: request.operation == "DELETE"
  - name: isSystem
    expression: variables.target.metadata.name.matches("^crossplane:provider:[^:]+:system$")
  - name: rules
    expression: "!variables.isDelete && has(variables.target.rules) && variables.target.rules != null ? variables.target.rules : []"
  - name: reservedRules
    expression: >-
      variables.rules.filter(r, !has(r.apiGroups) || r.apiGroups.exists(g,
      !g.contains(".") || ("." + g).endsWith(".k8s.io") || ("." + g).endsWith(".kubernetes.io") ||
      g in ["apiextensions.crossplane.io", "pkg.crossplane.io",
      "ops.crossplane.io", "protection.crossplane.io", "crosswatch.io", "query.crosswatch.io"]))
  validations:
  - expression: variables.target.metadata.name.matches("^(crossplane:provider|crossplane:composite):")
    reason: Forbidden
    message: the RBAC manager may write only the roles of XRDs and providers
  - expression: variables.isDelete || !has(variables.target.aggregationRule) || variables.target.aggregationRule == null
    reason: Forbidden
    message: the RBAC manager may not write an aggregationRule
  - expression: >-
      variables.reservedRules.all(r, variables.isSystem && has(r.apiGroups) && (
      r.apiGroups == ["", "coordination.k8s.io"] && r.resources == ["secrets", "configmaps", "events", "leases"] ||
      r.apiGroups == ["apiextensions.k8s.io"] && r.resources == ["customresourcedefinitions"] && r.verbs == ["get", "list", "watch"]))
    reason: Forbidden
    message: the RBAC manager may not grant access to reserved API groups or non-resource URLs, except for the fixed rules of a provider
  - expression: >-
      !has(variables.target.roleRef) ||
      variables.isSystem && variables.target.roleRef.name == variables.target.metadata.name &&
      (!has(variables.target.subjects) || variables.target.subjects.all(s,
      s.kind == "ServiceAccount" && s["namespace"] == request.userInfo.username.split(":")[2]))
    reason: Forbidden
    message: the RBAC manager may bind only a provider's system role, and only to ServiceAccounts in its own namespace
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: crosswatch-rbac
  labels:
    app.kubernetes.io/name: crosswatch-rbac-manager
spec:
  policyName: crosswatch-rbac
  validationActions: [Deny]
