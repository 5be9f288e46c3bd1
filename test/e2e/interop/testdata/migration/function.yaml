# A Function that Crosswatch installs, and an XR that uses it to compose a kind that only Crosswatch
# is granted.
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: RUN-function
spec:
  package: IMAGE
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: RUN-limits
  labels: {crosswatch.io/aggregate-to-crosswatch: "true"}
rules:
- {apiGroups: [""], resources: [limitranges], verbs: ["*"]}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: RUN-scripted
spec:
  compositeTypeRef: {apiVersion: RUN.example.org/v1, kind: App}
  mode: Pipeline
  pipeline:
  - step: compose
    functionRef: {name: RUN-function}
    input:
      apiVersion: test.crosswatch.io/v1
      kind: Script
      show: {round: observed.composite.resource.spec.round}
      desire:
        limits:
          object: {apiVersion: v1, kind: LimitRange, spec: {limits: [{type: Pod, max: {cpu: "1"}}]}}
---
apiVersion: RUN.example.org/v1
kind: App
metadata: {namespace: RUN, name: scripted}
spec:
  crossplane:
    compositionRef: {name: RUN-scripted}
