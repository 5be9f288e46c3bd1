# Records the version of each rotated Secret in a ConfigMap.
apiVersion: ops.crossplane.io/v1alpha1
kind: WatchOperation
metadata:
  name: record-rotation
spec:
  watch:
    apiVersion: v1
    kind: Secret
    namespace: rotation
    matchLabels:
      example.org/rotated: "true"
  concurrencyPolicy: Forbid
  operationTemplate:
    spec:
      pipeline:
      - step: record
        functionRef: {name: function-go-templating}
        input:
          apiVersion: gotemplating.fn.crossplane.io/v1beta1
          kind: GoTemplate
          source: Inline
          inline:
            template: |
              {{- range index .requiredResources "ops.crossplane.io/watched-resource" "items" }}
              apiVersion: v1
              kind: ConfigMap
              metadata:
                name: rotations
                namespace: rotation
                annotations:
                  gotemplating.fn.crossplane.io/composition-resource-name: record
              data:
                {{ .resource.metadata.name }}: "{{ .resource.metadata.resourceVersion }}"
              {{- end }}
