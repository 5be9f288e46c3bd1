# The aggregated API behind kubectl crosswatch. Add it to the components of your overlay.
#
# While no replica of the operator is ready, API discovery is incomplete and namespaces cannot
# finish terminating. See docs/reference/query-api.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- api_service.yaml
- operator_roles.yaml
- user_roles.yaml
patches:
- target:
    kind: Deployment
    name: crosswatch
  patch: |-
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --query-bind-address=:9444
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --query-advertise-host=$(POD_IP)
    - op: add
      path: /spec/template/spec/containers/0/env/-
      value: {name: POD_IP, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: status.podIP}}}
    - op: add
      path: /spec/template/spec/containers/0/ports/-
      value: {name: query, containerPort: 9444}
# A portable policy cannot select the API server, so the port is open to all sources. To restrict
# it, see docs/operate/security.md.
- target:
    kind: NetworkPolicy
    name: crosswatch
  patch: |-
    - op: add
      path: /spec/ingress/-
      value: {ports: [{port: 9444, protocol: TCP}]}
