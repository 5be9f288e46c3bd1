# The cases of TestLocalWritesEqualDryRuns. One manager applies each object, and another then sends
# the merge patch "other". Each write edits the applied object with a merge patch, and is tried as
# an apply and as an update. "rejected" is the response to the apply.
crd:
  apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: disks.local.example.org}
  spec:
    group: local.example.org
    scope: Namespaced
    names: {kind: Disk, plural: disks}
    versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [size]
              properties:
                size: {type: integer, x-kubernetes-validations: [{rule: self >= oldSelf}, {rule: self < 100}]}
                class: {type: string, default: standard, enum: [standard, fast]}
                zone: {type: string}
                tags: {type: object, additionalProperties: {type: string}}
                options: {type: object, additionalProperties: {type: string}}
                template: {type: object, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true}
                users:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items: {type: object, required: [name], properties: {name: {type: string}, mode: {type: string, default: read}}}
            status: {type: object, properties: {used: {type: integer, minimum: 0}}}
# This patch of the CRD makes the zone of the stored Disk invalid.
restrict:
- op: replace
  path: /spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/zone
  value: {type: string, maxLength: 4, x-kubernetes-validations: [{rule: self != 'retired'}]}
objects:
- applied:
    apiVersion: local.example.org/v1
    kind: Disk
    spec: {size: 2, class: fast, zone: retired, tags: {own: a}, options: {only: a}, users: [{name: own}]}
  other: {spec: {tags: {foreign: b}, users: [{name: own}, {name: foreign}]}}
  writes:
    no change: {edit: {}}
    ratcheting: {edit: {spec: {size: 3}}}
    removed fields: {edit: {spec: {class: null, zone: null, tags: null, users: [{name: next}]}}}
    ignored status: {edit: {status: {used: -1}}}
    status: {edit: {spec: {size: 1}, status: {used: 1}}, subresource: status}
    invalid status: {edit: {status: {used: -1}}, subresource: status, rejected: true}
    creation: {edit: {spec: {zone: east, class: null}, status: {used: 1}}, create: true}
    creation without ratcheting: {edit: {}, create: true, rejected: true}
    emptied map: {edit: {spec: {options: {only: null}}}, rejected: true}
    transition rule: {edit: {spec: {size: 1}}, rejected: true}
    rule: {edit: {spec: {size: 100}}, rejected: true}
    enum: {edit: {spec: {class: slow}}, rejected: true}
    required field: {edit: {spec: {size: null}}, rejected: true}
    wrong type: {edit: {spec: {size: large}}, rejected: true}
    unknown field: {edit: {spec: {typo: 1}}, rejected: true}
    unknown metadata: {edit: {metadata: {typo: 1}}, rejected: true}
    duplicate key: {edit: {spec: {users: [{name: a}, {name: a}]}}, rejected: true}
    label: {edit: {metadata: {labels: {team: not valid}}}, rejected: true}
    embedded object: {edit: {spec: {template: {apiVersion: v1, kind: Any, metadata: {name: a}, size: 1}}}}
    embedded object without a kind: {edit: {spec: {template: {size: 1}}}, rejected: true}
- applied: {apiVersion: v1, kind: Secret, stringData: {user: a, plain: b}, data: {first: YQ==, second: Yg==}}
  writes:
    no change: {edit: {}}
    changed and removed keys: {edit: {stringData: {user: c, plain: null}, data: {second: null}}}
    creation: {edit: {}, create: true}
    type: {edit: {type: example.org/other}, rejected: true}
    key: {edit: {stringData: {not valid: a}}, rejected: true}
- applied: {apiVersion: v1, kind: ConfigMap, immutable: true, data: {size: small}}
  writes:
    label: {edit: {metadata: {labels: {team: a}}}}
    immutable: {edit: {data: {size: large}}, rejected: true}
    number: {edit: {data: {size: 1}}, create: true, rejected: true}
- applied:
    apiVersion: apps/v1
    kind: Deployment
    spec:
      selector: {matchLabels: {app: a}}
      template: &template
        metadata: {labels: {app: a, tier: b}}
        spec:
          initContainers: [{name: init, image: init}]
          containers:
          - name: app
            image: app:1
            ports: [{containerPort: 80}]
            env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
            resources: {requests: {cpu: 0.5, memory: 1024Mi}}
            readinessProbe: {httpGet: {port: 80}}
          volumes: [{name: settings, configMap: {name: a}}, {name: login, secret: {secretName: a}}]
  writes:
    no change: {edit: {}}
    image and removed fields: {edit: {spec: {template: {spec: {containers: [{name: app, image: "app:2"}]}}}}}
    selector: {edit: {spec: {selector: {matchLabels: {tier: b}}}}, rejected: true}
    unknown field: {edit: {spec: {replica: 2}}, rejected: true}
- applied:
    apiVersion: apps/v1
    kind: StatefulSet
    spec:
      serviceName: a
      selector: {matchLabels: {app: a}}
      template: *template
      volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
  writes:
    replicas: {edit: {spec: {replicas: 2}}}
    volumes: {edit: {spec: {volumeClaimTemplates: null}}, rejected: true}
- applied: {apiVersion: v1, kind: Service, spec: {type: NodePort, selector: {app: a}, ports: [{port: 80}]}}
  writes:
    selector: {edit: {spec: {selector: {app: b}}}}
- applied: {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, spec: {podSelector: {}, ingress: [{ports: [{port: 80}]}]}}
  writes:
    port: {edit: {spec: {ingress: [{ports: [{port: 81}]}]}}}
- applied: {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, roleRef: {kind: Role, name: a}, subjects: [{kind: User, name: a}]}
  writes:
    no change: {edit: {}}
    role: {edit: {roleRef: {name: b}}, rejected: true}
