# The benchmark sets the workload, "chain" or "wide", and the number of ConfigMaps. They need no
# provider, whose rate limit would set the pace. A ConfigMap is Ready when the function observes it,
# and a chain ends at the first one that is not.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: platform-WORKLOAD
  labels:
    rbac.crossplane.io/aggregate-to-crossplane: "true"
rules:
- apiGroups: [""]
  resources: [configmaps]
  verbs: ["*"]
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: WORKLOAD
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
          {{- range $i := COUNT }}
          {{- $name := printf "WORKLOAD-%d" $i }}
          {{- $ready := false }}
          {{- with index $.observed "resources" }}{{ with index . $name }}{{ $ready = true }}{{ end }}{{ end }}
          apiVersion: v1
          kind: ConfigMap
          metadata:
            namespace: platform
            name: {{ $name }}
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: {{ $name }}
              gotemplating.fn.crossplane.io/ready: "{{ if $ready }}True{{ else }}False{{ end }}"
          data:
            position: "{{ $i }}"
          ---
          {{- if and (eq "WORKLOAD" "chain") (not $ready) }}{{ break }}{{ end }}
          {{- end }}
          apiVersion: bench.crosswatch.io/v1
          kind: App
          status:
            shown:
              size: WORKLOAD
  - step: ready
    functionRef: {name: function-auto-ready}
