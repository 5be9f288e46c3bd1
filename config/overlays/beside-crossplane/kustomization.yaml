# Installs Crosswatch in a cluster that also runs Crossplane:
#
#   kubectl apply -k config/overlays/beside-crossplane
#
# Crosswatch reconciles only the XRDs and Compositions in apiextensions.crosswatch.io. It shares
# Crossplane's Functions and EnvironmentConfigs. To migrate XRs, see
# docs/migrate/beside-crossplane.md.
#
# If Crossplane is not in crossplane-system, change the namespace here and in certificate_role.yaml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- base
- certificate_role.yaml
patches:
- target:
    kind: Deployment
    name: crosswatch
  patch: |-
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --api-group=apiextensions.crosswatch.io
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --package-manager=External
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --function-certificate-namespace=crossplane-system
- target:
    kind: Deployment
    name: crosswatch-rbac-manager
  patch: |-
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --api-group=apiextensions.crosswatch.io
# Crossplane already installs these roles and bindings.
- target:
    labelSelector: app.kubernetes.io/component=crossplane-roles
  patch: |-
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: selected-by-label
    $patch: delete
# Leave the short names to Crossplane, so that kubectl delete xrd is unambiguous.
- target:
    kind: CustomResourceDefinition
    name: compositeresourcedefinitions.apiextensions.crossplane.io
  options:
    allowNameChange: true
  patch: |-
    - op: replace
      path: /metadata/name
      value: compositeresourcedefinitions.apiextensions.crosswatch.io
    - op: replace
      path: /spec/group
      value: apiextensions.crosswatch.io
    - op: remove
      path: /spec/names/shortNames
- target:
    kind: CustomResourceDefinition
    name: compositions.apiextensions.crossplane.io
  options:
    allowNameChange: true
  patch: |-
    - op: replace
      path: /metadata/name
      value: compositions.apiextensions.crosswatch.io
    - op: replace
      path: /spec/group
      value: apiextensions.crosswatch.io
    - op: remove
      path: /spec/names/shortNames
- target:
    kind: CustomResourceDefinition
    name: compositionrevisions.apiextensions.crossplane.io
  options:
    allowNameChange: true
  patch: |-
    - op: replace
      path: /metadata/name
      value: compositionrevisions.apiextensions.crosswatch.io
    - op: replace
      path: /spec/group
      value: apiextensions.crosswatch.io
    - op: remove
      path: /spec/names/shortNames
# Crossplane already installs these CRDs.
- target:
    kind: CustomResourceDefinition
    name: (cluster)?usages\..*
  patch: |-
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      name: any
    $patch: delete
- target:
    kind: CustomResourceDefinition
    name: managedresource.*
  patch: |-
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      name: any
    $patch: delete
- patch: |-
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      name: environmentconfigs.apiextensions.crossplane.io
    $patch: delete
- target:
    kind: CustomResourceDefinition
    name: .*\.(ops|pkg)\.crossplane\.io
  patch: |-
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      name: any.pkg.crossplane.io
    $patch: delete
# Crossplane installs the packages and runs Operations.
- target:
    name: crosswatch-(package-manager|operations)
  patch: |-
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: crosswatch-package-manager
    $patch: delete
- path: role_patch.yaml
  target:
    kind: ClusterRole
    name: crosswatch
- path: view_role_patch.yaml
  target:
    kind: ClusterRole
    name: crosswatch-view
- path: edit_role_patch.yaml
  target:
    kind: ClusterRole
    name: crosswatch-edit
# Crossplane reconciles and enforces Usages. Crosswatch only composes them.
- patch: |-
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingWebhookConfiguration
    metadata:
      name: crossplane-no-usages
    $patch: delete
- target:
    kind: ClusterRole
    name: crosswatch-usages
  patch: |-
    - {op: remove, path: /rules/2}
    - {op: remove, path: /rules/1}
# Crossplane's system role has the aggregation label too. Exclude it, because it
# grants write access to Crossplane's own XRDs, Compositions and packages.
- target:
    kind: ClusterRole
    name: crosswatch-composed
  patch: |-
    - op: add
      path: /aggregationRule/clusterRoleSelectors/1/matchExpressions
      value:
      - {key: crossplane.io/scope, operator: NotIn, values: [system]}
