# Recorded by TestRecord. Never edit or regenerate this file.
crossplane-no-usages:
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /validate-no-usages
  failurePolicy: Fail
  matchPolicy: Equivalent
  name: nousages.protection.crossplane.io
  namespaceSelector: {}
  objectSelector:
    matchLabels:
      crossplane.io/in-use: "true"
  rules:
  - apiGroups:
    - '*'
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - '*'
    scope: '*'
  sideEffects: NoneOnDryRun
  timeoutSeconds: 10
crosswatch-deletion:
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /deletion/crqrknfcpdt45hw7bymcco7uln
  failurePolicy: Ignore
  matchConditions:
  - expression: request.userInfo.username != "system:serviceaccount:crossplane-system:crosswatch"
    name: not-the-operator
  - expression: '!request.userInfo.username.matches("^system:(kube-controller-manager|kube-scheduler|cloud-controller-manager|node:.*|serviceaccount:kube-system:((namespace|node|deployment|replicaset|replication|statefulset|daemon-set|job|cronjob|ttl-after-finished|endpoint.*|resource-claim|certificate)-controller|.*-garbage-collector|.*-cleaner|persistent-volume-binder))$")'
    name: not-kubernetes
  - expression: '!(request.?namespace.orValue("") in ["kube-system", "kube-public",
      "kube-node-lease", "crossplane-system"])'
    name: not-a-system-object
  matchPolicy: Exact
  name: deletion.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - ""
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - configmaps
    - namespaces
    - secrets
    scope: '*'
  - apiGroups:
    - platform.example.org
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - xteams
    scope: '*'
  - apiGroups:
    - s3.aws.m.upbound.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - buckets
    scope: '*'
  - apiGroups:
    - s3.aws.upbound.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - buckets
    scope: '*'
  sideEffects: None
  timeoutSeconds: 1
crosswatch-validation:
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /validation/compositeresourcedefinitions
  failurePolicy: Ignore
  matchConditions:
  - expression: request.operation == "CREATE" || object.?spec != oldObject.?spec ||
      object.metadata.?labels[?"crosswatch.io/shard"] != oldObject.metadata.?labels[?"crosswatch.io/shard"]
      || object.metadata.?annotations[?"crosswatch.io/reconcile-mode"] != oldObject.metadata.?annotations[?"crosswatch.io/reconcile-mode"]
      || object.metadata.?annotations[?"crosswatch.io/response-ttl"] != oldObject.metadata.?annotations[?"crosswatch.io/response-ttl"]
      || object.metadata.?annotations[?"crosswatch.io/deletion-grace-period"] != oldObject.metadata.?annotations[?"crosswatch.io/deletion-grace-period"]
      || object.metadata.?annotations[?"crosswatch.io/moved"] != oldObject.metadata.?annotations[?"crosswatch.io/moved"]
    name: validated-field-changed
  matchPolicy: Equivalent
  name: compositeresourcedefinitions.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - apiextensions.crossplane.io
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - compositeresourcedefinitions
    scope: '*'
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /validation/compositions
  failurePolicy: Ignore
  matchConditions:
  - expression: request.operation == "CREATE" || object.?spec != oldObject.?spec ||
      object.metadata.?labels[?"crosswatch.io/shard"] != oldObject.metadata.?labels[?"crosswatch.io/shard"]
      || object.metadata.?annotations[?"crosswatch.io/reconcile-mode"] != oldObject.metadata.?annotations[?"crosswatch.io/reconcile-mode"]
      || object.metadata.?annotations[?"crosswatch.io/response-ttl"] != oldObject.metadata.?annotations[?"crosswatch.io/response-ttl"]
      || object.metadata.?annotations[?"crosswatch.io/deletion-grace-period"] != oldObject.metadata.?annotations[?"crosswatch.io/deletion-grace-period"]
      || object.metadata.?annotations[?"crosswatch.io/moved"] != oldObject.metadata.?annotations[?"crosswatch.io/moved"]
    name: validated-field-changed
  matchPolicy: Equivalent
  name: compositions.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - apiextensions.crossplane.io
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - compositions
    scope: '*'
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /validation/watchpolicies
  failurePolicy: Ignore
  matchPolicy: Equivalent
  name: watchpolicies.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - crosswatch.io
    apiVersions:
    - v1alpha1
    operations:
    - CREATE
    - UPDATE
    resources:
    - watchpolicies
    scope: '*'
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /validation/rolloutpolicies
  failurePolicy: Ignore
  matchConditions:
  - expression: request.operation == "CREATE" || object.?spec != oldObject.?spec ||
      object.metadata.?labels[?"crosswatch.io/shard"] != oldObject.metadata.?labels[?"crosswatch.io/shard"]
      || object.metadata.?annotations[?"crosswatch.io/reconcile-mode"] != oldObject.metadata.?annotations[?"crosswatch.io/reconcile-mode"]
      || object.metadata.?annotations[?"crosswatch.io/response-ttl"] != oldObject.metadata.?annotations[?"crosswatch.io/response-ttl"]
      || object.metadata.?annotations[?"crosswatch.io/deletion-grace-period"] != oldObject.metadata.?annotations[?"crosswatch.io/deletion-grace-period"]
      || object.metadata.?annotations[?"crosswatch.io/moved"] != oldObject.metadata.?annotations[?"crosswatch.io/moved"]
    name: validated-field-changed
  matchPolicy: Equivalent
  name: rolloutpolicies.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - crosswatch.io
    apiVersions:
    - v1alpha1
    operations:
    - CREATE
    - UPDATE
    resources:
    - rolloutpolicies
    scope: '*'
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /validation/protectionpolicies
  failurePolicy: Ignore
  matchPolicy: Equivalent
  name: protectionpolicies.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - crosswatch.io
    apiVersions:
    - v1alpha1
    operations:
    - CREATE
    - UPDATE
    resources:
    - protectionpolicies
    scope: '*'
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /validation/functions
  failurePolicy: Ignore
  matchConditions:
  - expression: request.operation == "CREATE" || object.?spec != oldObject.?spec ||
      object.metadata.?labels[?"crosswatch.io/shard"] != oldObject.metadata.?labels[?"crosswatch.io/shard"]
      || object.metadata.?annotations[?"crosswatch.io/reconcile-mode"] != oldObject.metadata.?annotations[?"crosswatch.io/reconcile-mode"]
      || object.metadata.?annotations[?"crosswatch.io/response-ttl"] != oldObject.metadata.?annotations[?"crosswatch.io/response-ttl"]
      || object.metadata.?annotations[?"crosswatch.io/deletion-grace-period"] != oldObject.metadata.?annotations[?"crosswatch.io/deletion-grace-period"]
      || object.metadata.?annotations[?"crosswatch.io/moved"] != oldObject.metadata.?annotations[?"crosswatch.io/moved"]
    name: validated-field-changed
  matchPolicy: Equivalent
  name: functions.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - pkg.crossplane.io
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - functions
    scope: '*'
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /validation/deploymentruntimeconfigs
  failurePolicy: Ignore
  matchConditions:
  - expression: request.operation == "CREATE" || object.?spec != oldObject.?spec ||
      object.metadata.?labels[?"crosswatch.io/shard"] != oldObject.metadata.?labels[?"crosswatch.io/shard"]
      || object.metadata.?annotations[?"crosswatch.io/reconcile-mode"] != oldObject.metadata.?annotations[?"crosswatch.io/reconcile-mode"]
      || object.metadata.?annotations[?"crosswatch.io/response-ttl"] != oldObject.metadata.?annotations[?"crosswatch.io/response-ttl"]
      || object.metadata.?annotations[?"crosswatch.io/deletion-grace-period"] != oldObject.metadata.?annotations[?"crosswatch.io/deletion-grace-period"]
      || object.metadata.?annotations[?"crosswatch.io/moved"] != oldObject.metadata.?annotations[?"crosswatch.io/moved"]
    name: validated-field-changed
  matchPolicy: Equivalent
  name: deploymentruntimeconfigs.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - pkg.crossplane.io
    apiVersions:
    - v1beta1
    operations:
    - CREATE
    - UPDATE
    resources:
    - deploymentruntimeconfigs
    scope: '*'
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /validation/operations
  failurePolicy: Ignore
  matchConditions:
  - expression: request.operation == "CREATE" || object.?spec != oldObject.?spec ||
      object.metadata.?labels[?"crosswatch.io/shard"] != oldObject.metadata.?labels[?"crosswatch.io/shard"]
      || object.metadata.?annotations[?"crosswatch.io/reconcile-mode"] != oldObject.metadata.?annotations[?"crosswatch.io/reconcile-mode"]
      || object.metadata.?annotations[?"crosswatch.io/response-ttl"] != oldObject.metadata.?annotations[?"crosswatch.io/response-ttl"]
      || object.metadata.?annotations[?"crosswatch.io/deletion-grace-period"] != oldObject.metadata.?annotations[?"crosswatch.io/deletion-grace-period"]
      || object.metadata.?annotations[?"crosswatch.io/moved"] != oldObject.metadata.?annotations[?"crosswatch.io/moved"]
    name: validated-field-changed
  - expression: '!has(object.metadata.labels) || !("ops.crossplane.io/cronoperation"
      in object.metadata.labels || "ops.crossplane.io/watchoperation" in object.metadata.labels)'
    name: not-from-a-template
  matchPolicy: Equivalent
  name: operations.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - ops.crossplane.io
    apiVersions:
    - v1alpha1
    operations:
    - CREATE
    - UPDATE
    resources:
    - operations
    scope: '*'
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /validation/cronoperations
  failurePolicy: Ignore
  matchConditions:
  - expression: request.operation == "CREATE" || object.?spec != oldObject.?spec ||
      object.metadata.?labels[?"crosswatch.io/shard"] != oldObject.metadata.?labels[?"crosswatch.io/shard"]
      || object.metadata.?annotations[?"crosswatch.io/reconcile-mode"] != oldObject.metadata.?annotations[?"crosswatch.io/reconcile-mode"]
      || object.metadata.?annotations[?"crosswatch.io/response-ttl"] != oldObject.metadata.?annotations[?"crosswatch.io/response-ttl"]
      || object.metadata.?annotations[?"crosswatch.io/deletion-grace-period"] != oldObject.metadata.?annotations[?"crosswatch.io/deletion-grace-period"]
      || object.metadata.?annotations[?"crosswatch.io/moved"] != oldObject.metadata.?annotations[?"crosswatch.io/moved"]
    name: validated-field-changed
  matchPolicy: Equivalent
  name: cronoperations.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - ops.crossplane.io
    apiVersions:
    - v1alpha1
    operations:
    - CREATE
    - UPDATE
    resources:
    - cronoperations
    scope: '*'
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /validation/watchoperations
  failurePolicy: Ignore
  matchConditions:
  - expression: request.operation == "CREATE" || object.?spec != oldObject.?spec ||
      object.metadata.?labels[?"crosswatch.io/shard"] != oldObject.metadata.?labels[?"crosswatch.io/shard"]
      || object.metadata.?annotations[?"crosswatch.io/reconcile-mode"] != oldObject.metadata.?annotations[?"crosswatch.io/reconcile-mode"]
      || object.metadata.?annotations[?"crosswatch.io/response-ttl"] != oldObject.metadata.?annotations[?"crosswatch.io/response-ttl"]
      || object.metadata.?annotations[?"crosswatch.io/deletion-grace-period"] != oldObject.metadata.?annotations[?"crosswatch.io/deletion-grace-period"]
      || object.metadata.?annotations[?"crosswatch.io/moved"] != oldObject.metadata.?annotations[?"crosswatch.io/moved"]
    name: validated-field-changed
  matchPolicy: Equivalent
  name: watchoperations.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - ops.crossplane.io
    apiVersions:
    - v1alpha1
    operations:
    - CREATE
    - UPDATE
    resources:
    - watchoperations
    scope: '*'
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /impact/crqrknfcpdt45hw7bymcco7uln
  failurePolicy: Ignore
  matchPolicy: Equivalent
  name: impact.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - apiextensions.crossplane.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - compositeresourcedefinitions
    - compositionrevisions
    - compositions
    scope: '*'
  - apiGroups:
    - pkg.crossplane.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - configurations
    - functions
    scope: '*'
  sideEffects: None
  timeoutSeconds: 1
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /teardown
  failurePolicy: Fail
  matchConditions:
  - expression: '!has(oldObject.metadata.deletionTimestamp)'
    name: not-terminating
  - expression: has(oldObject.metadata.ownerReferences) && oldObject.metadata.ownerReferences.exists(o,
      o.uid == oldObject.metadata.labels["crosswatch.io/teardown-guard"])
    name: label-names-an-owner
  - expression: has(request.options.preconditions) || !has(request.name) || request.name
      == "" || request.userInfo.username in ["system:kube-controller-manager", "system:serviceaccount:kube-system:namespace-controller"]
    name: cascading
  - expression: request.userInfo.username != "system:serviceaccount:crossplane-system:crosswatch"
      || !(has(request.options.gracePeriodSeconds) || has(request.options.propagationPolicy)
      && request.options.propagationPolicy == "Foreground")
    name: not-an-xr-controller
  matchPolicy: Equivalent
  name: teardown.crosswatch.io
  namespaceSelector: {}
  objectSelector:
    matchExpressions:
    - key: crosswatch.io/teardown-guard
      operator: Exists
  rules:
  - apiGroups:
    - '*'
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - '*'
    scope: '*'
  sideEffects: NoneOnDryRun
  timeoutSeconds: 10
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /kept
  failurePolicy: Fail
  matchConditions:
  - expression: '!has(oldObject.metadata.deletionTimestamp)'
    name: not-terminating
  - expression: (request.resource.group == "" && request.resource.resource == "secrets")
      && (request.userInfo.username in ["system:kube-controller-manager", "system:serviceaccount:kube-system:generic-garbage-collector"]
      && has(request.options.preconditions)) || (oldObject.metadata.?annotations[?"crossplane.io/composition-resource-name"].hasValue()
      && has(oldObject.spec) && type(oldObject.spec) == map && (has(oldObject.spec.forProvider)
      || has(oldObject.spec.providerConfigRef))) && (request.userInfo.username in
      ["system:kube-controller-manager", "system:serviceaccount:kube-system:generic-garbage-collector",
      "system:serviceaccount:kube-system:namespace-controller"])
    name: cascading
  matchPolicy: Equivalent
  name: kept.crosswatch.io
  namespaceSelector: {}
  objectSelector:
    matchExpressions:
    - key: crosswatch.io/kept-for
      operator: Exists
  rules:
  - apiGroups:
    - '*'
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - '*'
    scope: '*'
  sideEffects: NoneOnDryRun
  timeoutSeconds: 10
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /teardown-finalizer
  failurePolicy: Ignore
  matchConditions:
  - expression: has(oldObject.metadata.deletionTimestamp) && request.userInfo.username
      != "system:serviceaccount:crossplane-system:crosswatch" && "composite.apiextensions.crossplane.io"
      in oldObject.metadata.?finalizers.orValue([]) && !("composite.apiextensions.crossplane.io"
      in object.metadata.?finalizers.orValue([]))
    name: user-removes-the-finalizer
  matchPolicy: Exact
  name: teardown-finalizer.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - platform.example.org
    apiVersions:
    - '*'
    operations:
    - UPDATE
    resources:
    - apps
    scope: '*'
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /validation/annotations
  failurePolicy: Ignore
  matchConditions:
  - expression: object.metadata.?annotations.orValue({}).exists(key, key.matches("(?i)^(render[.])?cro[a-z]*[.][a-z]+/"))
    name: annotated
  - expression: request.userInfo.username != "system:serviceaccount:crossplane-system:crosswatch"
    name: not-the-operator
  - expression: '!request.userInfo.username.matches("^system:(kube-controller-manager|kube-scheduler|cloud-controller-manager|node:.*|serviceaccount:kube-system:((namespace|node|deployment|replicaset|replication|statefulset|daemon-set|job|cronjob|ttl-after-finished|endpoint.*|resource-claim|certificate)-controller|.*-garbage-collector|.*-cleaner|persistent-volume-binder))$")'
    name: not-kubernetes
  matchPolicy: Equivalent
  name: annotations.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - apiextensions.crossplane.io
    - crosswatch.io
    - ops.crossplane.io
    - pkg.crossplane.io
    - protection.crossplane.io
    apiVersions:
    - '*'
    operations:
    - CREATE
    - UPDATE
    resources:
    - '*'
    scope: '*'
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /providers/to-delete-without-this-check/set-annotation/crosswatch.io/allow-deletion/to-true
  failurePolicy: Fail
  matchConditions:
  - expression: oldObject.metadata.?annotations[?"crosswatch.io/allow-deletion"].orValue("")
      != "true"
    name: not-confirmed
  - expression: '!(request.userInfo.username in ["system:serviceaccount:crossplane-system:crosswatch",
      "system:kube-controller-manager", "system:serviceaccount:kube-system:generic-garbage-collector",
      "system:serviceaccount:kube-system:namespace-controller"])'
    name: not-a-cascade
  - expression: '!(request.?options.?propagationPolicy.orValue("") == "Orphan" ||
      request.?options.?orphanDependents.orValue(false))'
    name: not-orphaning
  - expression: '!(request.kind.group == "apiextensions.crossplane.io" && request.kind.kind
      == "ManagedResourceDefinition" && !oldObject.metadata.?ownerReferences.orValue([]).exists(o,
      o.apiVersion.startsWith("pkg.crossplane.io/")))'
    name: of-a-package
  matchPolicy: Equivalent
  name: providers.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - apiextensions.crossplane.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - managedresourcedefinitions
    scope: '*'
  - apiGroups:
    - pkg.crossplane.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - providerrevisions
    - providers
    scope: '*'
  sideEffects: None
  timeoutSeconds: 17
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /data/to-delete-without-this-check/set-annotation/crosswatch.io/allow-deletion/to-true
  failurePolicy: Fail
  matchConditions:
  - expression: request.kind.group == "" && request.kind.kind == "Namespace" || oldObject.metadata.?annotations[?"crossplane.io/composition-resource-name"].hasValue()
      || (request.kind.group == "apiextensions.crossplane.io" && request.kind.kind
      == "ManagedResourceDefinition" && !oldObject.metadata.?ownerReferences.orValue([]).exists(o,
      o.apiVersion.startsWith("pkg.crossplane.io/"))) && !(request.?options.?propagationPolicy.orValue("")
      == "Orphan" || request.?options.?orphanDependents.orValue(false)) && oldObject.spec.group
      in ["", "apiextensions.crossplane.io", "apiextensions.k8s.io", "apps", "pkg.crossplane.io",
      "s3.aws.m.upbound.io", "s3.aws.upbound.io"]
    name: guarded
  - expression: oldObject.metadata.?annotations[?"crosswatch.io/allow-deletion"].orValue("")
      != "true"
    name: not-confirmed
  - expression: '!has(oldObject.metadata.deletionTimestamp)'
    name: not-terminating
  - expression: '!(request.userInfo.username in ["system:serviceaccount:crossplane-system:crosswatch",
      "system:kube-controller-manager", "system:serviceaccount:kube-system:generic-garbage-collector",
      "system:serviceaccount:kube-system:namespace-controller"]) && !request.userInfo.username.matches("^system:(kube-controller-manager|kube-scheduler|cloud-controller-manager|node:.*|serviceaccount:kube-system:((namespace|node|deployment|replicaset|replication|statefulset|daemon-set|job|cronjob|ttl-after-finished|endpoint.*|resource-claim|certificate)-controller|.*-garbage-collector|.*-cleaner|persistent-volume-binder))$")
      || ((request.userInfo.username in ["system:kube-controller-manager", "system:serviceaccount:kube-system:generic-garbage-collector"]
      && has(request.options.preconditions)) && (oldObject.metadata.?finalizers.orValue([]).exists(f,
      f in ["composite.apiextensions.crossplane.io", "finalizer.apiextensions.crossplane.io"])
      && !oldObject.?status.?conditions.hasValue()) && !oldObject.metadata.?annotations[?"crossplane.io/composition-resource-name"].hasValue())'
    name: not-a-cascade
  matchPolicy: Equivalent
  name: protected-data.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - ""
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - namespaces
    - persistentvolumeclaims
    - persistentvolumes
    scope: '*'
  - apiGroups:
    - apiextensions.crossplane.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - compositeresourcedefinitions
    - managedresourcedefinitions
    scope: '*'
  - apiGroups:
    - apiextensions.k8s.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - customresourcedefinitions
    scope: '*'
  - apiGroups:
    - apps
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - statefulsets
    scope: '*'
  - apiGroups:
    - pkg.crossplane.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - providers
    scope: '*'
  - apiGroups:
    - s3.aws.m.upbound.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - buckets
    scope: '*'
  - apiGroups:
    - s3.aws.upbound.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - buckets
    scope: '*'
  sideEffects: None
  timeoutSeconds: 17
- admissionReviewVersions:
  - v1
  clientConfig:
    url: /data/to-delete-without-this-check/set-annotation/crosswatch.io/allow-deletion/to-true
  failurePolicy: Fail
  matchConditions:
  - expression: (oldObject.metadata.?finalizers.orValue([]).exists(f, f in ["composite.apiextensions.crossplane.io",
      "finalizer.apiextensions.crossplane.io"]) && !oldObject.?status.?conditions.hasValue())
      || oldObject.metadata.?annotations[?"crossplane.io/composition-resource-name"].hasValue()
      && (oldObject.metadata.?annotations[?"crosswatch.io/held"].hasValue() || oldObject.metadata.?annotations[?"crosswatch.io/paused-by-hold"].hasValue())
    name: guarded
  - expression: oldObject.metadata.?annotations[?"crosswatch.io/allow-deletion"].orValue("")
      != "true"
    name: not-confirmed
  - expression: '!has(oldObject.metadata.deletionTimestamp)'
    name: not-terminating
  - expression: '!(request.userInfo.username in ["system:serviceaccount:crossplane-system:crosswatch",
      "system:kube-controller-manager", "system:serviceaccount:kube-system:generic-garbage-collector",
      "system:serviceaccount:kube-system:namespace-controller"]) && !request.userInfo.username.matches("^system:(kube-controller-manager|kube-scheduler|cloud-controller-manager|node:.*|serviceaccount:kube-system:((namespace|node|deployment|replicaset|replication|statefulset|daemon-set|job|cronjob|ttl-after-finished|endpoint.*|resource-claim|certificate)-controller|.*-garbage-collector|.*-cleaner|persistent-volume-binder))$")
      || ((request.userInfo.username in ["system:kube-controller-manager", "system:serviceaccount:kube-system:generic-garbage-collector"]
      && has(request.options.preconditions)) && (oldObject.metadata.?finalizers.orValue([]).exists(f,
      f in ["composite.apiextensions.crossplane.io", "finalizer.apiextensions.crossplane.io"])
      && !oldObject.?status.?conditions.hasValue()) && !oldObject.metadata.?annotations[?"crossplane.io/composition-resource-name"].hasValue())'
    name: not-a-cascade
  matchPolicy: Equivalent
  name: held-data.crosswatch.io
  namespaceSelector: {}
  objectSelector: {}
  rules:
  - apiGroups:
    - access.example.org
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - '*'
    scope: '*'
  - apiGroups:
    - access.m.example.org
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - '*'
    scope: '*'
  - apiGroups:
    - apiextensions.crossplane.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - '*'
    scope: '*'
  - apiGroups:
    - cache.example.org
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - '*'
    scope: '*'
  - apiGroups:
    - cache.m.example.org
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - '*'
    scope: '*'
  - apiGroups:
    - crosswatch.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - '*'
    scope: '*'
  - apiGroups:
    - e2e.crosswatch.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - '*'
    scope: '*'
  - apiGroups:
    - ops.crossplane.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - '*'
    scope: '*'
  - apiGroups:
    - pkg.crossplane.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - '*'
    scope: '*'
  - apiGroups:
    - platform.example.org
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - '*'
    scope: '*'
  - apiGroups:
    - protection.crossplane.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - '*'
    scope: '*'
  - apiGroups:
    - s3.aws.m.upbound.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - '*'
    scope: '*'
  - apiGroups:
    - s3.aws.upbound.io
    apiVersions:
    - '*'
    operations:
    - DELETE
    resources:
    - '*'
    scope: '*'
  sideEffects: None
  timeoutSeconds: 17
