# The workload of the platform benchmark. The benchmark replaces PROVIDER with "example" or "nop", and
# MANAGED with the number of managed resources.
apiVersion: v1
kind: Namespace
metadata:
  name: platform
---
apiVersion: apiextensions.crossplane.io/v1beta1
kind: EnvironmentConfig
metadata:
  name: platform
data:
  domain: old.example.org
---
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: apps.bench.crosswatch.io
spec:
  group: bench.crosswatch.io
  names: {kind: App, plural: apps}
  scope: Cluster # like the managed resources of both providers
  defaultCompositionRef: {name: platform}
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
              size: {type: string}
          status:
            type: object
            properties:
              shown:
                type: object
                properties:
                  size: {type: string}
                  domain: {type: string}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: platform
spec:
  compositeTypeRef: {apiVersion: bench.crosswatch.io/v1, kind: App}
  mode: Pipeline
  pipeline:
  - step: environment
    functionRef: {name: function-environment-configs}
    input:
      apiVersion: environmentconfigs.fn.crossplane.io/v1beta1
      kind: Input
      spec:
        environmentConfigs:
        - {type: Reference, ref: {name: platform}}
  - step: compose
    functionRef: {name: function-go-templating}
    input:
      apiVersion: gotemplating.fn.crossplane.io/v1beta1
      kind: GoTemplate
      source: Inline
      inline:
        template: |
          {{- define "example" }}
          apiVersion: storage.example.org/v1
          kind: Bucket
          spec:
            forProvider: {description: {{ quote . }}}
          {{- end }}
          {{- define "nop" }}
          apiVersion: nop.crossplane.io/v1alpha1
          kind: NopResource
          spec:
            forProvider:
              fields: {size: {{ quote . }}}
              conditionAfter: [{conditionType: Ready, conditionStatus: "True", time: 0s}]
          {{- end }}
          {{- $xr := .observed.composite.resource }}
          {{- $environment := index .context "apiextensions.crossplane.io/environment" }}
          {{- range $i := MANAGED }}
          {{- template "PROVIDER" $xr.spec.size }}
          metadata:
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: resource-{{ $i }}
          ---
          {{- end }}
          apiVersion: v1
          kind: Secret
          metadata:
            namespace: platform
            name: {{ $xr.metadata.name }}
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: secret
              gotemplating.fn.crossplane.io/ready: "True"
          data:
            domain: {{ b64enc $environment.domain }}
          ---
          apiVersion: bench.crosswatch.io/v1
          kind: App
          status:
            shown:
              size: {{ quote $xr.spec.size }}
              domain: {{ quote $environment.domain }}
  - step: ready
    functionRef: {name: function-auto-ready}
---
# Each of four stages is composed when the previous one is Ready, and the XR shows its size when the
# last one is. The slow resource does not become Ready during the benchmark.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: staged
spec:
  compositeTypeRef: {apiVersion: bench.crosswatch.io/v1, kind: App}
  mode: Pipeline
  pipeline:
  - step: compose
    functionRef: {name: function-go-templating}
    input:
      apiVersion: gotemplating.fn.crossplane.io/v1beta1
      kind: GoTemplate
      source: Inline
      inline:
        template: |
          {{- define "example" }}
          apiVersion: storage.example.org/v1
          kind: Bucket
          metadata:
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: {{ . }}
              crossplane.io/paused: "{{ eq . "slow" }}"
          spec:
            forProvider: {description: {{ . }}}
          {{- end }}
          {{- define "nop" }}
          apiVersion: nop.crossplane.io/v1alpha1
          kind: NopResource
          metadata:
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: {{ . }}
          spec:
            forProvider:
              conditionAfter: [{conditionType: Ready, conditionStatus: "{{ if eq . "slow" }}False{{ else }}True{{ end }}", time: 0s}]
          {{- end }}
          {{- template "PROVIDER" "slow" }}
          {{- $ready := true }}
          {{- range $i := 4 }}
          {{- if not $ready }}{{ break }}{{ end }}
          {{- $name := printf "stage-%d" $i }}
          ---
          {{- template "PROVIDER" $name }}
          {{- $ready = false }}
          {{- with index $.observed "resources" }}{{ with index . $name }}{{ with index .resource "status" }}
          {{- range index . "conditions" }}{{ if eq .type "Ready" }}{{ $ready = eq .status "True" }}{{ end }}{{ end }}
          {{- end }}{{ end }}{{ end }}
          {{- end }}
          {{- if $ready }}
          ---
          apiVersion: bench.crosswatch.io/v1
          kind: App
          status:
            shown:
              size: {{ quote .observed.composite.resource.spec.size }}
          {{- end }}
  - step: ready
    functionRef: {name: function-auto-ready}
