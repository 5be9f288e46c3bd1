# The repository of TestDiffOfCommits. The function composes an XR's spec.resources.
apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata: {name: apps.shop.example.org}
spec:
  group: shop.example.org
  scope: Namespaced
  names: {kind: App, plural: apps}
  defaultCompositionRef: {name: apps}
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            # rules
            properties:
              resources: {type: object, x-kubernetes-preserve-unknown-fields: true}
              size: {type: string, enum: [small, large]}
              tier: {type: string, default: basic}
              note: {type: string}
              # properties
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata: {name: apps}
spec:
  compositeTypeRef: {apiVersion: shop.example.org/v1, kind: App}
  pipeline: [{step: render, functionRef: {name: render}}]
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata: {name: spare}
spec:
  compositeTypeRef: {apiVersion: shop.example.org/v1, kind: App}
  pipeline: [{step: render, functionRef: {name: spare}}]
---
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata: {name: spare}
spec: {package: "example.org/team/spare:v1"}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: quotas, labels: {rbac.crossplane.io/aggregate-to-crossplane: "true"}}
rules: [{apiGroups: [""], resources: [resourcequotas], verbs: [get, list]}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: render}
spec:
  replicas: 0
  selector: {matchLabels: {pkg.crossplane.io/function: render}}
  template:
    metadata: {labels: {pkg.crossplane.io/function: render}}
    spec:
      containers: [{name: function, image: render, envFrom: [{secretRef: {name: environment}}]}]
      volumes: [{name: templates, configMap: {name: templates}}]
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: templates}, data: {template: old}}
---
{apiVersion: v1, kind: Secret, metadata: {name: environment}, stringData: {token: first-token}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: environment}, data: {text: old}}
---
apiVersion: shop.example.org/v1
kind: App
metadata: {name: helm}
spec: {resources: {db: {apiVersion: v1, kind: ConfigMap, metadata: {name: db}}}, size: small}
---
apiVersion: shop.example.org/v1
kind: App
metadata: {name: parent}
spec:
  size: large
  resources:
    child: {apiVersion: shop.example.org/v1, kind: App, metadata: {name: child}, spec: {note: nested}}
---
# The test does not create the remaining objects.
apiVersion: meta.pkg.crossplane.io/v1
kind: Configuration
metadata: {name: platform}
spec: {dependsOn: [{provider: example.org/team/provider, version: ">=v1.0.0"}]}
---
{apiVersion: tests.example.org/v1, kind: TestSuite, metadata: {name: suite}}
