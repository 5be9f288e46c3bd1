# Crossplane's own roles cover Operations, Functions and EnvironmentConfigs.
- op: test
  path: /rules/8/resources/0
  value: operations
- op: remove
  path: /rules/8
- op: test
  path: /rules/7/resources/0
  value: managedresourcedefinitions
- op: remove
  path: /rules/7
- op: test
  path: /rules/0/resources
  value: [compositeresourcedefinitions, compositions, environmentconfigs]
- op: replace
  path: /rules/0/apiGroups
  value: [apiextensions.crosswatch.io]
- op: replace
  path: /rules/0/resources
  value: [compositeresourcedefinitions, compositions]
- op: test
  path: /rules/1/resources/0
  value: compositionrevisions
- op: replace
  path: /rules/1/apiGroups
  value: [apiextensions.crosswatch.io]
- op: test
  path: /rules/3/resources/0
  value: functionrevisions
- op: remove
  path: /rules/3
- op: test
  path: /rules/2/resources/0
  value: functions
- op: remove
  path: /rules/2
