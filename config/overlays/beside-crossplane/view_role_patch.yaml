# Crossplane's own roles cover Operations and Functions.
- op: test
  path: /rules/5/resources/0
  value: operations
- op: remove
  path: /rules/5
- op: test
  path: /rules/4/resources/0
  value: managedresourcedefinitions
- op: remove
  path: /rules/4
- op: test
  path: /rules/0/resources/0
  value: compositeresourcedefinitions
- op: replace
  path: /rules/0/apiGroups
  value: [apiextensions.crosswatch.io]
- op: test
  path: /rules/1/resources/0
  value: functions
- op: remove
  path: /rules/1
