# The manifest is part of an Object's address. An unnamed manifest has the name of its Object.
observed:
  data:
    apiVersion: kubernetes.m.crossplane.io/v1alpha1
    kind: Object
    spec: {forProvider: {manifest: {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {namespace: team}}}}
reconciles:
- desired: {data: {spec: {forProvider: {manifest: {kind: ConfigMap}}}}}
- desired: {data: {spec: {forProvider: {manifest: {metadata: {namespace: other, name: other}}}}}}
- desired: {data: {spec: {forProvider: {manifest: {metadata: {name: data}}}}}}
