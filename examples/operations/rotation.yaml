# Writes a new token every night.
apiVersion: ops.crossplane.io/v1alpha1
kind: CronOperation
metadata:
  name: rotate-token
spec:
  schedule: "0 3 * * *"
  concurrencyPolicy: Forbid
  operationTemplate:
    spec:
      pipeline:
      - step: rotate
        functionRef: {name: function-go-templating}
        input:
          apiVersion: gotemplating.fn.crossplane.io/v1beta1
          kind: GoTemplate
          source: Inline
          inline:
            template: |
              apiVersion: v1
              kind: Secret
              metadata:
                name: api-token
                namespace: rotation
                labels:
                  example.org/rotated: "true"
                annotations:
                  gotemplating.fn.crossplane.io/composition-resource-name: token
              stringData:
                token: "{{ randAlphaNum 32 }}"
