# The scheduler workload, on the kinds of examples/scheduler. Each XR places one replica on the
# cluster with the fewest replicas that has room, and then keeps it there.
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata:
  name: scheduler
  annotations:
    crosswatch.io/response-ttl: 24h # as in the example
spec:
  compositeTypeRef: {apiVersion: inference.example.org/v1alpha1, kind: ModelDeployment}
  mode: Pipeline
  pipeline:
  - step: schedule
    functionRef: {name: function-go-templating}
    requirements:
      requiredResources:
      - requirementName: clusters
        apiVersion: inference.example.org/v1alpha1
        kind: InferenceCluster
        matchLabels: {ready: "true"}
      - requirementName: replicas
        apiVersion: inference.example.org/v1alpha1
        kind: ModelReplica
        matchLabels: {counted: "true"}
    input:
      apiVersion: gotemplating.fn.crossplane.io/v1beta1
      kind: GoTemplate
      source: Inline
      inline:
        template: |
          {{- $name := .observed.composite.resource.metadata.name }}
          {{- $cluster := "" }}
          {{- $fewest := 0 }}
          {{- range index .requiredResources.clusters "items" }}
            {{- $candidate := .resource.metadata.name }}
            {{- $count := 0 }}
            {{- range index $.requiredResources.replicas "items" }}
              {{- if eq .resource.spec.clusterName $candidate }}{{ $count = add1 $count }}{{ end }}
            {{- end }}
            {{- $gpus := 0 }}
            {{- with index .resource "status" }}{{ with index . "gpus" }}{{ $gpus = int . }}{{ end }}{{ end }}
            {{- if and (lt $count $gpus) (or (not $cluster) (lt $count $fewest)) }}{{ $cluster = $candidate }}{{ $fewest = $count }}{{ end }}
          {{- end }}
          {{- with index .observed "resources" }}{{ $cluster = .replica.resource.spec.clusterName }}{{ end }}
          {{- if $cluster }}
          apiVersion: inference.example.org/v1alpha1
          kind: ModelReplica
          metadata:
            name: {{ $name }}
            labels:
              # The samples on an idle fleet cause no fan-out, which the next sample would wait for.
              counted: "{{ ne (printf "%.4s" $name) "idle" }}"
            annotations:
              gotemplating.fn.crossplane.io/composition-resource-name: replica
          spec: {gpus: 1, clusterName: {{ $cluster }}}
          ---
          {{- end }}
          apiVersion: inference.example.org/v1alpha1
          kind: ModelDeployment
          status:
            # An XR without resources is Ready. By the time that it observes its replica, its Ready
            # condition describes that replica.
            scheduled: {{ if index .observed "resources" }}1{{ else }}0{{ end }}
  - step: ready
    functionRef: {name: function-auto-ready}
