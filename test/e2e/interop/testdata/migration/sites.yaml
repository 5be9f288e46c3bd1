# The packages FUNCTION and CONFIGURATION, and XRs for the Compositions in configuration.yaml.
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: RUN-function
spec:
  package: FUNCTION
---
apiVersion: pkg.crossplane.io/v1
kind: Configuration
metadata:
  name: RUN
spec:
  package: CONFIGURATION
---
apiVersion: RUN.example.org/v1
kind: Site
metadata: {namespace: RUN, name: complete}
spec:
  crossplane:
    compositionRef: {name: RUN-complete}
---
apiVersion: RUN.example.org/v1
kind: Site
metadata: {namespace: RUN, name: incomplete}
spec:
  crossplane:
    compositionRef: {name: RUN-incomplete}
---
# The test later makes the status field of this XRD required.
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: pages.RUN.example.org
spec:
  group: RUN.example.org
  names: {kind: Page, plural: pages}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec: {type: object}
          status:
            type: object
            properties:
              url: {type: string}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: RUN-page
spec:
  compositeTypeRef: {apiVersion: RUN.example.org/v1, kind: Page}
  mode: Pipeline
  pipeline:
  - step: compose
    functionRef: {name: RUN-function}
    input: {apiVersion: test.crosswatch.io/v1, kind: Script}
---
apiVersion: RUN.example.org/v1
kind: Page
metadata: {namespace: RUN, name: outdated}
spec: {}
