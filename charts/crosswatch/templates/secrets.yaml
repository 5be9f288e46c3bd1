{{- /*
Crossplane's chart owns these Secrets, so Argo CD would prune them when an Application changes to this
chart. Declaring them without data keeps them as they are. That is needed only under helm template,
where lookup finds nothing: otherwise, crosswatch.checkCluster refuses an upgrade that would delete them.
*/}}
{{- if not (lookup "v1" "Namespace" "" "kube-system") }}
  {{- range list "crossplane-root-ca" "crossplane-tls-client" }}
    {{- $secret := dict "apiVersion" "v1" "kind" "Secret" "metadata" (dict "name" . "namespace" $.Release.Namespace) }}
    {{- include "crosswatch.disablePruning" $secret }}
---
{{ toYaml $secret }}
  {{- end }}
{{- end }}
