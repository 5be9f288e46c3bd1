# Copyright The Crosswatch Authors
# SPDX-License-Identifier: Apache-2.0
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: crosswatch-differential
  labels:
    crosswatch.io/aggregate-to-crosswatch: "true"
rules:
- apiGroups: ["", apps, differential.crosswatch.io]
  resources: [configmaps, secrets, services, deployments, widgets]
  verbs: [get, list, watch, create, patch, delete]
