# A Release without a target namespace is installed in its own.
observed:
  implicit: {apiVersion: helm.m.crossplane.io/v1beta1, kind: Release, spec: {forProvider: {}}}
  explicit: {apiVersion: helm.m.crossplane.io/v1beta1, kind: Release, spec: {forProvider: {namespace: team}}}
reconciles:
- desired: {implicit: {spec: {forProvider: {namespace: other}}}, explicit: {}}
- desired: {implicit: {spec: {forProvider: {namespace: team}}}, explicit: {spec: {forProvider: {namespace: null}}}}
