{{- /* Applies the values to the output of kustomize for config/prometheus. */}}
{{- $keys := dict "ServiceMonitor" "serviceMonitor" "PrometheusRule" "alerts" "ConfigMap" "dashboard" }}
{{- range .Files.Get "generated/monitoring.yaml" | replace "\r" "" | splitList "\n---\n" }}
  {{- $object := fromYaml . }}
  {{- $own := get $.Values.monitoring (get $keys $object.kind) | default dict }}
  {{- if and $own.enabled (or $.Values.rbacManager.deploy (not (hasPrefix "crosswatch-rbac" $object.metadata.name))) }}
    {{- $_ := set $object.metadata "namespace" $.Release.Namespace }}
    {{- $_ := mergeOverwrite $object.metadata.labels ($own.labels | default dict) }}
    {{- include "crosswatch.addMetadata" (list $object "labels" $.Values.customLabels) }}
    {{- /* Prometheus must not send its token over HTTP. */}}
    {{- if and $.Values.metrics.enabled (eq $object.kind "ServiceMonitor") }}
      {{- $_ := set $object.spec "endpoints" (list (dict "port" "metrics" "scheme" "http")) }}
    {{- end }}
---
{{ toYaml $object }}
  {{- end }}
{{- end }}
