# Moves the operator's permissions to its own API group. role.yaml is
# generated, so the test operations verify that each index still refers to the intended rule.
- op: test
  path: /rules/4/resources/0
  value: compositeresourcedefinitions
- op: replace
  path: /rules/4/apiGroups
  value: [apiextensions.crosswatch.io]
- op: test
  path: /rules/5/resources/0
  value: compositeresourcedefinitions/finalizers
- op: replace
  path: /rules/5/apiGroups
  value: [apiextensions.crosswatch.io]
- op: test
  path: /rules/6/resources/0
  value: compositeresourcedefinitions/status
- op: replace
  path: /rules/6/apiGroups
  value: [apiextensions.crosswatch.io]
- op: test
  path: /rules/7/resources/0
  value: compositionrevisions
- op: replace
  path: /rules/7/apiGroups
  value: [apiextensions.crosswatch.io]
- op: test
  path: /rules/8/resources/0
  value: compositions
- op: replace
  path: /rules/8/apiGroups
  value: [apiextensions.crosswatch.io]
