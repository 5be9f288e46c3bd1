{{/* Applies the values that both Deployments have. */}}
{{- define "crosswatch.deployment" }}
  {{- $v := .Values }}
  {{- $own := ternary $v.rbacManager $v .rbacManager }}
  {{- $template := .object.spec.template }}
  {{- $_ := set . "suffix" (ternary "RBACManager" "Crossplane" .rbacManager) }}
  {{- $_ := set . "pod" $template.spec }}
  {{- $_ := set . "container" (first .pod.containers) }}

  {{- $_ := set .object.spec "replicas" $own.replicas }}
  {{- include "crosswatch.copy" (list .object.spec $own "revisionHistoryLimit") }}
  {{- include "crosswatch.copy" (list .pod $own "nodeSelector tolerations affinity topologySpreadConstraints") }}
  {{- include "crosswatch.copy" (list .pod $v "priorityClassName runtimeClassName") }}
  {{- include "crosswatch.addMetadata" (list .object "annotations" $v.customAnnotations) }}
  {{- include "crosswatch.addMetadata" (list $template "annotations" $v.customAnnotations) }}
  {{- include "crosswatch.addMetadata" (list $template "labels" $v.customLabels) }}
  {{- include "crosswatch.container" . }}
  {{- include "crosswatch.securityContexts" . }}
  {{- /* The chart does not contain the Namespace, so uninstalling cannot delete it. */}}
  {{- if not .rbacManager }}
    {{- include "crosswatch.append" (list .container "args" "--keep-namespace=false") }}
  {{- end }}

  {{- if $v.metrics.enabled }}
    {{- $scrape := dict "prometheus.io/scrape" "true" "prometheus.io/path" "/metrics" "prometheus.io/port" (get .ports "8443") }}
    {{- include "crosswatch.addMetadata" (list $template "annotations" $scrape) }}
    {{- include "crosswatch.append" (list .container "args" "--metrics-secure=false") }}
  {{- end }}
  {{- if not $own.leaderElection }}
    {{- $_ := set .container "args" (without .container.args "--leader-elect") }}
  {{- end }}
  {{- if not .rbacManager }}
    {{- include "crosswatch.operator" . }}
    {{- include "crosswatch.packages" . }}
  {{- end }}
  {{- range include "crosswatch.list" $own.args | fromJsonArray }}
    {{- include "crosswatch.append" (list $.container "args" .) }}
  {{- end }}
{{- end }}

{{- define "crosswatch.container" }}
  {{- $container := .container }}
  {{- $image := .Values.image }}
  {{- $_ := set $container "image" $image.repository }}
  {{- if not $image.ignoreTag }}
    {{- $_ := set $container "image" (print $image.repository ":" ($image.tag | default (print "v" .root.Chart.AppVersion))) }}
  {{- end }}
  {{- with $image.pullPolicy }}
    {{- $_ := set $container "imagePullPolicy" . }}
  {{- end }}

  {{- /* Helm keeps a null that has no default, such as a CPU limit. Kubernetes would read it as 0. */}}
  {{- $resources := get .Values (print "resources" .suffix) | default dict | toJson | fromJson }}
  {{- range $quantities := pick $resources "requests" "limits" }}
    {{- range $name, $quantity := $quantities }}
      {{- if kindIs "invalid" $quantity }}
        {{- $_ := unset $quantities $name }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- $_ := set $container "resources" $resources }}

  {{- range $container.ports }}
    {{- $_ := set . "containerPort" (get $.ports (toString .containerPort) | default .containerPort) }}
  {{- end }}
  {{- $args := list }}
  {{- range $arg := $container.args }}
    {{- $parts := splitList "=:" $arg }}
    {{- with get $.ports (last $parts) }}
      {{- $arg = printf "%s=:%v" (first $parts) . }}
    {{- end }}
    {{- $args = append $args $arg }}
  {{- end }}
  {{- $_ := set $container "args" $args }}

  {{- /* Server-side apply rejects two variables with one name. */}}
  {{- range $key, $value := get .Values (print "extraEnvVars" .suffix) | default dict }}
    {{- $name := replace "." "_" $key }}
    {{- range $container.env }}
      {{- if eq .name $name }}
        {{- $_ := set $container "env" (without $container.env .) }}
      {{- end }}
    {{- end }}
    {{- include "crosswatch.append" (list $container "env" (dict "name" $name "value" (include "crosswatch.string" $value))) }}
  {{- end }}
{{- end }}

{{- define "crosswatch.securityContexts" }}
  {{- $own := get .Values (print "securityContext" .suffix) | default dict }}
  {{- /* Crossplane sets the IDs on the container. Removing them there must remove the pod's too. */}}
  {{- range list "runAsUser" "runAsGroup" }}
    {{- if kindIs "invalid" (index $own .) }}
      {{- $_ := unset $.pod.securityContext . }}
    {{- end }}
  {{- end }}
  {{- range $key, $value := get .Values (print "podSecurityContext" .suffix) | default dict }}
    {{- $_ := set $.pod.securityContext $key $value }}
  {{- end }}
  {{- range $key, $value := $own }}
    {{- $inherited := and (eq $key "runAsUser" "runAsGroup") (eq (toJson $value) (index $.pod.securityContext $key | toJson)) }}
    {{- if not $inherited }}
      {{- $_ := set $.container.securityContext $key $value }}
    {{- end }}
  {{- end }}
{{- end }}

{{- define "crosswatch.operator" }}
  {{- $v := .Values }}
  {{- include "crosswatch.copy" (list .pod $v "hostNetwork dnsPolicy") }}
  {{- /* Without leader election, a rolling update would run two operators at once. */}}
  {{- if or (eq $v.deploymentStrategy "Recreate") (not $v.leaderElection) }}
    {{- $_ := set .object.spec "strategy" (dict "type" "Recreate") }}
  {{- end }}
  {{- if not $v.webhooks.enabled }}
    {{- include "crosswatch.append" (list .container "args" "--webhook-bind-address=0") }}
  {{- end }}
  {{- if not $v.serviceAccount.create }}
    {{- $_ := set .pod "serviceAccountName" $v.serviceAccount.name }}
    {{- include "crosswatch.append" (list .container "args" (print "--service-account=" $v.serviceAccount.name)) }}
  {{- end }}
  {{- range $v.extraVolumesCrossplane }}
    {{- include "crosswatch.append" (list $.pod "volumes" (tpl (toYaml .) $.root | fromYaml)) }}
  {{- end }}
  {{- range $v.extraVolumeMountsCrossplane }}
    {{- include "crosswatch.append" (list $.container "volumeMounts" (tpl (toYaml .) $.root | fromYaml)) }}
  {{- end }}
  {{- range $v.sidecarsCrossplane }}
    {{- include "crosswatch.append" (list $.pod "containers" (tpl (toYaml .) $.root | fromYaml)) }}
  {{- end }}
{{- end }}

{{/* Packages and the activation policy are flags, so that Helm does not own them and cannot delete them. */}}
{{- define "crosswatch.packages" }}
  {{- $v := .Values }}
  {{- range $kind := list "provider" "function" "configuration" }}
    {{- range include "crosswatch.list" (get $v $kind).packages | fromJsonArray }}
      {{- include "crosswatch.append" (list $.container "args" (printf "--%s=%s" $kind .)) }}
    {{- end }}
  {{- end }}
  {{- $activations := include "crosswatch.list" $v.provider.defaultActivations | fromJsonArray | join "," }}
  {{- if ne $activations "*" }}
    {{- include "crosswatch.append" (list .container "args" (print "--default-activations=" $activations)) }}
  {{- end }}
  {{- $ca := $v.registryCaBundleConfig }}
  {{- if $ca.name }}
    {{- $source := dict "name" $ca.name "items" (list (dict "key" $ca.key "path" $ca.key)) }}
    {{- include "crosswatch.append" (list .pod "volumes" (dict "name" "ca-certs" "configMap" $source)) }}
    {{- include "crosswatch.append" (list .container "volumeMounts" (dict "name" "ca-certs" "mountPath" "/certs")) }}
    {{- include "crosswatch.append" (list .container "args" (print "--ca-bundle-path=/certs/" $ca.key)) }}
  {{- end }}
  {{- range .pod.volumes }}
    {{- if and (eq .name "package-cache") $v.packageCache.pvc }}
      {{- $_ := set (unset . "emptyDir") "persistentVolumeClaim" (dict "claimName" $v.packageCache.pvc) }}
    {{- else if eq .name "package-cache" }}
      {{- include "crosswatch.copy" (list .emptyDir $v.packageCache "medium") }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* Takes a target map, a source map and space-separated keys. Copies the values that are not empty. */}}
{{- define "crosswatch.copy" }}
  {{- range $key := splitList " " (last .) }}
    {{- with get (index $ 1) $key }}
      {{- $_ := set (first $) $key . }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* Takes a map, the key of a list in it, and an item. */}}
{{- define "crosswatch.append" }}
  {{- $_ := set (first .) (index . 1) (append (get (first .) (index . 1)) (last .)) }}
{{- end }}
