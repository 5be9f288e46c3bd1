# Only the revision of the stable CHANNEL composes the ConfigMap NAME-extra.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: RUN-app
  labels: {channel: CHANNEL}
spec:
  compositeTypeRef: {apiVersion: RUN.example.org/v1, kind: App}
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
          {{ $xr := .observed.composite.resource }}
          apiVersion: v1
          kind: ConfigMap
          metadata:
            name: {{ $xr.metadata.name }}
            annotations: {gotemplating.fn.crossplane.io/composition-resource-name: settings, gotemplating.fn.crossplane.io/ready: "True"}
          data: {{ toJson $xr.spec.settings }}
          {{ if eq "CHANNEL" "stable" }}
          ---
          apiVersion: v1
          kind: ConfigMap
          metadata:
            name: {{ $xr.metadata.name }}-extra
            annotations: {gotemplating.fn.crossplane.io/composition-resource-name: extra, gotemplating.fn.crossplane.io/ready: "True"}
          {{ end }}
          ---
          apiVersion: {{ $xr.apiVersion }}
          kind: Cache
          metadata:
            annotations: {gotemplating.fn.crossplane.io/composition-resource-name: cache}
          spec: {round: {{ quote $xr.spec.round }}}
          ---
          apiVersion: {{ $xr.apiVersion }}
          kind: App
          status: {round: {{ quote $xr.spec.round }}}
  - step: ready
    functionRef: {name: function-auto-ready}
