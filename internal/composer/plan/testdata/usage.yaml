# A Usage loses its label unless its using object is deleted too. It is then deleted after that object.
observed:
  app: {apiVersion: v1, kind: ConfigMap}
  usage: {apiVersion: protection.crossplane.io/v1beta1, kind: Usage, spec: {by: {apiVersion: v1, kind: ConfigMap, resourceRef: {name: app}}}}
  job: {apiVersion: v1, kind: ConfigMap}
  job-usage: {apiVersion: protection.crossplane.io/v1beta1, kind: Usage, spec: {by: {apiVersion: v1, kind: ConfigMap, resourceRef: {name: job}}}}
reconciles:
- {desired: {app: {}}}
- {after: 10s, desired: {app: {}}}
- {after: 1s, desired: {app: {}}}
