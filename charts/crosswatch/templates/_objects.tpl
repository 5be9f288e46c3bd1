{{/*
Unless noted, a template takes the context that operator.yaml builds, changes its object in place,
and prints nothing.
*/}}

{{/* Keeps Helm from deleting the object that is the argument. */}}
{{- define "crosswatch.keep" }}
  {{- include "crosswatch.addMetadata" (list . "annotations" (dict "helm.sh/resource-policy" "keep")) }}
{{- end }}

{{/*
Keeps Argo CD and Flux Kustomizations, which prune despite the annotation for Helm, from deleting the
object that is the argument. Options that the object already sets take precedence.
*/}}
{{- define "crosswatch.disablePruning" }}
  {{- include "crosswatch.addMetadata" (list . "annotations" (dict "kustomize.toolkit.fluxcd.io/prune" "disabled")) }}
  {{- $key := "argocd.argoproj.io/sync-options" }}
  {{- $options := get .metadata.annotations $key }}
  {{- range list "Prune=" "Delete=" }}
    {{- if not (contains . $options) }}
      {{- $options = printf "%s,%sfalse" $options . }}
    {{- end }}
  {{- end }}
  {{- $_ := set .metadata.annotations $key (trimPrefix "," $options) }}
{{- end }}

{{/* Takes an object, "labels" or "annotations", and a map. Existing keys keep their values. */}}
{{- define "crosswatch.addMetadata" }}
  {{- $metadata := (first .).metadata }}
  {{- $field := index . 1 }}
  {{- range $key, $value := last . }}
    {{- $_ := set $metadata $field (merge (get $metadata $field | default dict) (dict $key (include "crosswatch.string" $value))) }}
  {{- end }}
{{- end }}

{{/* Prints the scalar that is the argument. toString would print a large number with an exponent. */}}
{{- define "crosswatch.string" }}
  {{- ternary . (toJson .) (kindIs "string" .) }}
{{- end }}

{{/* Prints a list of strings as JSON. An empty one can also be null, {}, or [""] after --set key={}. */}}
{{- define "crosswatch.list" }}
  {{- ternary . list (not (empty (. | default list | compact))) | toJson }}
{{- end }}

{{/*
Prints "true" if the values disable the object. An APIService without a server would keep deleted
namespaces in Terminating, and keep Argo CD from finishing a sync.
*/}}
{{- define "crosswatch.omitted" }}
  {{- $id := printf "%s/%s" .object.kind .object.metadata.name }}
  {{- if or
    (and (not .Values.rbacManager.deploy) .rbacManager)
    (and .Values.rbacManager.skipAggregatedClusterRoles (regexMatch "^ClusterRole(Binding)?/crossplane[-:]" $id))
    (and (not .Values.serviceAccount.create) (eq $id "ServiceAccount/crosswatch"))
    (and (eq (int .Values.replicas) 0) (eq .object.kind "APIService"))
    (and (not .Values.networkPolicy.enabled) (eq .object.kind "NetworkPolicy"))
    (and (not .Values.webhooks.enabled) (not .object.webhooks) (regexMatch "^(ValidatingWebhookConfiguration/|Service/crosswatch-webhook)" $id))
  }}true{{ end }}
{{- end }}

{{/* Prints a JSON map from each port in the manifests to the port that replaces it. */}}
{{- define "crosswatch.ports" }}
  {{- $ports := dict "8443" 8443 "8081" 8081 "9443" 9443 }}
  {{- if .Values.metrics.enabled }}
    {{- $_ := set $ports "8443" (ternary "" .Values.metrics.port .rbacManager | default 8080 | int) }}
  {{- end }}
  {{- if not .rbacManager }}
    {{- $_ := set $ports "8081" (.Values.readiness.port | default 8081 | int) }}
    {{- $_ := set $ports "9443" (.Values.webhooks.port | default 9443 | int) }}
  {{- end }}
  {{- toJson $ports }}
{{- end }}

{{- define "crosswatch.patch" }}
  {{- $object := .object }}
  {{- $_ := set . "ports" (include "crosswatch.ports" . | fromJson) }}
  {{- include "crosswatch.addMetadata" (list $object "labels" .Values.customLabels) }}
  {{- /*
  The Usage webhook fails closed, so it protects used objects while the operator is uninstalled.
  Kubernetes can recreate a deleted aggregated ClusterRole without Helm's ownership metadata, which
  would make the next installation fail.
  */}}
  {{- if or (eq $object.metadata.name "crossplane-no-usages") $object.aggregationRule }}
    {{- include "crosswatch.keep" $object }}
  {{- end }}
  {{- if eq $object.kind "Deployment" }}
    {{- include "crosswatch.deployment" . }}
  {{- else if eq $object.kind "Service" "NetworkPolicy" }}
    {{- include "crosswatch.network" . }}
  {{- else }}
    {{- include "crosswatch.access" . }}
  {{- end }}
{{- end }}

{{- define "crosswatch.network" }}
  {{- if hasPrefix "crosswatch-webhook" .object.metadata.name }}
    {{- include "crosswatch.addMetadata" (list .object "annotations" .Values.service.customAnnotations) }}
  {{- end }}
  {{- range $rule := .object.spec.ingress | default (list .object.spec) }}
    {{- range $rule.ports }}
      {{- /* Crossplane has no NetworkPolicy, so an existing scraper can be in any namespace. */}}
      {{- if and $.Values.metrics.enabled (eq (int .port) 8443) }}
        {{- $_ := unset $rule "from" }}
      {{- end }}
      {{- $_ := set . "port" (get $.ports (toString .port) | default .port) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- define "crosswatch.access" }}
  {{- $object := .object }}
  {{- if eq $object.kind "ServiceAccount" }}
    {{- range include "crosswatch.list" .Values.imagePullSecrets | fromJsonArray }}
      {{- $_ := set $object "imagePullSecrets" (append ($object.imagePullSecrets | default list) (dict "name" .)) }}
    {{- end }}
    {{- if not .rbacManager }}
      {{- include "crosswatch.addMetadata" (list $object "annotations" .Values.serviceAccount.customAnnotations) }}
    {{- end }}
  {{- end }}
  {{- if not .Values.serviceAccount.create }}
    {{- range $object.subjects | default (dig "spec" "rules" (list dict) $object | first).subjects }}
      {{- $account := .serviceAccount | default . }}
      {{- if eq $account.name "crosswatch" }}
        {{- $_ := set $account "name" $.Values.serviceAccount.name }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- if not .Values.rbacManager.aggregateToDefaultRoles }}
    {{- range $label, $_ := $object.metadata.labels }}
      {{- if hasPrefix "rbac.authorization.k8s.io/aggregate-to-" $label }}
        {{- $_ := unset $object.metadata.labels $label }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
