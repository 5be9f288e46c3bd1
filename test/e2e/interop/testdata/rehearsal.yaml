# The platform of TestRehearsal. RUN stands for the name of the test's namespace.
apiVersion: v1
kind: Namespace
metadata: {name: RUN}
---
apiVersion: v1
kind: Secret
metadata: {name: RUN, namespace: default}
stringData: {token: another-tenants-token}
---
# Only Crossplane's ServiceAccount gets this permission.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: RUN}
rules: [{apiGroups: [""], resources: [limitranges], verbs: ["*"]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: RUN}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: RUN}
subjects: [{kind: ServiceAccount, name: crossplane, namespace: crossplane-system}]
---
apiVersion: apiextensions.crossplane.io/v1beta1
kind: EnvironmentConfig
metadata: {name: RUN}
data: {region: west}
---
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata: {name: apps.RUN.example.org}
spec:
  group: RUN.example.org
  scope: Namespaced
  names: {kind: App, plural: apps}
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
            properties:
              parts: {type: object, additionalProperties: {type: string}}
              with: {type: string, default: nothing}
          status: {type: object, properties: {region: {type: string}}}
---
apiVersion: apiextensions.crossplane.io/v1
kind: CompositeResourceDefinition
metadata: {name: xdatabases.RUN.example.org}
spec:
  group: RUN.example.org
  names: {kind: XDatabase, plural: xdatabases}
  claimNames: {kind: Database, plural: databases}
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec: {type: object, properties: {size: {type: string}}}
          status: {type: object, properties: {size: {type: string}}}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata: {name: RUN-apps}
spec:
  compositeTypeRef: {apiVersion: RUN.example.org/v1, kind: App}
  mode: Pipeline
  pipeline:
  - step: environment
    functionRef: {name: function-environment-configs}
    input:
      apiVersion: environmentconfigs.fn.crossplane.io/v1beta1
      kind: Input
      spec: {environmentConfigs: [{type: Reference, ref: {name: RUN}}]}
  - step: render
    functionRef: {name: function-go-templating}
    input:
      apiVersion: gotemplating.fn.crossplane.io/v1beta1
      kind: GoTemplate
      source: Inline
      inline:
        template: |
          {{- $xr := .observed.composite.resource }}
          apiVersion: RUN.example.org/v1
          kind: App
          status: {region: {{ index .context "apiextensions.crossplane.io/environment" "region" }}}
          {{- range $name, $value := $xr.spec.parts }}
          ---
          apiVersion: v1
          kind: ConfigMap
          metadata:
            name: {{ $xr.metadata.name }}-{{ $name }}
            annotations: {gotemplating.fn.crossplane.io/composition-resource-name: {{ $name }}, gotemplating.fn.crossplane.io/ready: "True"}
          data: {value: {{ $value }}}
          {{- end }}
          {{- if eq $xr.spec.with "child" }}
          ---
          apiVersion: RUN.example.org/v1
          kind: App
          metadata: {annotations: {gotemplating.fn.crossplane.io/composition-resource-name: child}}
          spec: {parts: {a: one}}
          ---
          apiVersion: v1
          kind: Service
          metadata:
            annotations: {gotemplating.fn.crossplane.io/composition-resource-name: service, gotemplating.fn.crossplane.io/ready: "True"}
          spec: {ports: [{port: 80}]}
          {{- else if eq $xr.spec.with "limits" }}
          ---
          apiVersion: v1
          kind: LimitRange
          metadata:
            annotations: {gotemplating.fn.crossplane.io/composition-resource-name: limits, gotemplating.fn.crossplane.io/ready: "True"}
          {{- else if eq $xr.spec.with "secret" }}
          ---
          apiVersion: meta.gotemplating.fn.crossplane.io/v1alpha1
          kind: ExtraResources
          requirements: {token: {apiVersion: v1, kind: Secret, namespace: default, matchName: RUN}}
          {{- end }}
  - step: ready
    functionRef: {name: function-auto-ready}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata: {name: RUN-databases}
spec:
  compositeTypeRef: {apiVersion: RUN.example.org/v1, kind: XDatabase}
  writeConnectionSecretsToNamespace: RUN
  mode: Pipeline
  pipeline:
  - step: render
    functionRef: {name: function-patch-and-transform}
    input:
      apiVersion: pt.fn.crossplane.io/v1beta1
      kind: Resources
      resources:
      - name: settings
        base: {apiVersion: v1, kind: ConfigMap, metadata: {namespace: RUN}}
        patches:
        - {type: FromCompositeFieldPath, fromFieldPath: spec.size, toFieldPath: data.size}
        - {type: ToCompositeFieldPath, fromFieldPath: data.size, toFieldPath: status.size}
        readinessChecks: [{type: None}]
        connectionDetails: [{name: password, type: FromValue, value: database-password}]
---
apiVersion: RUN.example.org/v1
kind: App
metadata: {name: steady, namespace: RUN}
spec: {with: child, parts: {a: one, b: two}}
---
apiVersion: RUN.example.org/v1
kind: App
metadata: {name: manual, namespace: RUN}
spec: {parts: {a: one}, crossplane: {compositionUpdatePolicy: Manual}}
---
apiVersion: RUN.example.org/v1
kind: App
metadata: {name: paused, namespace: RUN}
spec: {parts: {a: one}}
---
apiVersion: RUN.example.org/v1
kind: App
metadata: {name: edited, namespace: RUN}
spec: {parts: {changed: one, dropped: two}}
---
apiVersion: RUN.example.org/v1
kind: App
metadata: {name: spy, namespace: RUN}
spec: {with: secret, parts: {a: one}}
---
apiVersion: RUN.example.org/v1
kind: App
metadata: {name: limited, namespace: RUN}
spec: {with: limits}
---
apiVersion: RUN.example.org/v1
kind: Database
metadata: {name: orders, namespace: RUN}
spec: {size: small, writeConnectionSecretToRef: {name: orders}}
