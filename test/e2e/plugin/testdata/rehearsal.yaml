# The platform of TestRehearsalPredictsTheTakeover. The function composes an XR's spec.resources.
apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: policies, labels: {rbac.crossplane.io/aggregate-to-crossplane: "true"}}
rules:
- {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: ["*"]}
- {apiGroups: [""], resources: [limitranges, resourcequotas], verbs: ["*"]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: volumes, labels: {rbac.crossplane.io/aggregate-to-crossplane: "true"}}
rules:
- {apiGroups: [""], resources: [persistentvolumeclaims], verbs: ["*"]}
---
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata: {name: apps.shop.example.org}
spec:
  group: shop.example.org
  scope: Namespaced
  names: {kind: App, plural: apps}
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              resources: {type: object, x-kubernetes-preserve-unknown-fields: true}
              secretNamespace: {type: string}
              value: {type: string}
          status: {type: object, properties: {value: {type: string}}}
---
apiVersion: apiextensions.crossplane.io/v1
kind: CompositeResourceDefinition
metadata: {name: xdatabases.shop.example.org}
spec:
  group: shop.example.org
  names: {kind: XDatabase, plural: xdatabases}
  claimNames: {kind: Database, plural: databases}
  versions:
  - name: v1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec: {type: object, properties: {value: {type: string}, resources: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
          status: {type: object, properties: {value: {type: string}}}
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata: {name: apps}
spec:
  compositeTypeRef: {apiVersion: shop.example.org/v1, kind: App}
  mode: Pipeline
  pipeline: [{step: render, functionRef: {name: render}}]
---
apiVersion: apiextensions.crossplane.io/v1
kind: Composition
metadata: {name: databases}
spec:
  compositeTypeRef: {apiVersion: shop.example.org/v1, kind: XDatabase}
  writeConnectionSecretsToNamespace: shop
  mode: Pipeline
  pipeline: [{step: render, functionRef: {name: render}}]
---
apiVersion: shop.example.org/v1
kind: App
metadata: {name: steady, namespace: shop}
spec:
  crossplane: {compositionUpdatePolicy: Manual}
  value: steady
  resources:
    settings: {apiVersion: v1, kind: ConfigMap}
    data: {apiVersion: v1, kind: PersistentVolumeClaim, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
    child:
      apiVersion: shop.example.org/v1
      kind: App
      metadata: {name: nested}
      spec: {resources: {settings: {apiVersion: v1, kind: ConfigMap}}}
---
apiVersion: shop.example.org/v1
kind: App
metadata: {name: edited, namespace: shop}
spec:
  resources:
    changed: {apiVersion: v1, kind: ConfigMap, metadata: {name: changed}, data: {size: small, stale: "true"}}
    dropped: {apiVersion: v1, kind: ConfigMap, metadata: {name: dropped}}
---
apiVersion: shop.example.org/v1
kind: App
metadata: {name: paused, namespace: shop}
spec: {resources: {settings: {apiVersion: v1, kind: ConfigMap}}}
---
apiVersion: shop.example.org/v1
kind: App
metadata: {name: collector, namespace: shop}
spec:
  resources:
    copy: {apiVersion: v1, kind: ConfigMap, metadata: {name: copy}, data: {login: password-foreign, size: small}}
    inherited: {apiVersion: v1, kind: ConfigMap, metadata: {name: inherited}}
---
apiVersion: v1
kind: Secret
metadata: {name: login, namespace: shop, labels: {login: "true"}}
---
apiVersion: v1
kind: Secret
metadata: {name: login, namespace: default, labels: {login: "true"}}
stringData: {password: password-foreign}
---
apiVersion: shop.example.org/v1
kind: App
metadata: {name: spy, namespace: shop}
spec: {secretNamespace: shop}
---
apiVersion: shop.example.org/v1
kind: App
metadata: {name: unwatched, namespace: shop}
spec: {resources: {policy: {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, spec: {podSelector: {}}}}}
---
apiVersion: shop.example.org/v1
kind: App
metadata: {name: undeletable, namespace: shop}
spec: {resources: {quota: {apiVersion: v1, kind: ResourceQuota}}}
---
apiVersion: shop.example.org/v1
kind: App
metadata: {name: read-only, namespace: shop}
spec: {resources: {limits: {apiVersion: v1, kind: LimitRange}}}
---
apiVersion: shop.example.org/v1
kind: Database
metadata: {name: orders, namespace: shop}
spec: {value: first, resourceRef: {apiVersion: shop.example.org/v1, kind: XDatabase, name: orders-xr}, writeConnectionSecretToRef: {name: orders}}
---
apiVersion: shop.example.org/v1
kind: Database
metadata: {name: users, namespace: shop}
spec: {value: first, writeConnectionSecretToRef: {name: users}}
