# A Consumer requires the rotated Secret and composes its own copy of the token.
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: consumers.operations.example.org
spec:
  group: operations.example.org
  names: {kind: Consumer, plural: consumers}
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema: {type: object}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: consumers.operations.example.org
spec:
  compositeTypeRef: {apiVersion: operations.example.org/v1, kind: Consumer}
  pipeline:
  - step: compose
    functionRef: {name: function-go-templating}
    requirements:
      requiredResources:
      - {requirementName: token, apiVersion: v1, kind: Secret, namespace: rotation, name: api-token}
    input:
      apiVersion: gotemplating.fn.crossplane.io/v1beta1
      kind: GoTemplate
      source: Inline
      inline:
        template: |
          {{- range index .requiredResources "token" "items" }}
          apiVersion: v1
          kind: Secret
          metadata:
            name: {{ $.observed.composite.resource.metadata.name }}-token
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: token
              gotemplating.fn.crossplane.io/ready: "True"
          data:
            token: "{{ .resource.data.token }}"
          {{- end }}
