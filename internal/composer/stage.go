// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import "k8s.io/apimachinery/pkg/runtime/schema"

// Resources are applied in stages, so that an object does not race with one that its admission or
// its Pods depend on.
const (
	stageNamespaces = iota
	stagePrerequisites
	stageOther
	stageCount
)

func stageOf(kind schema.GroupKind) int {
	switch kind.String() {
	case "Namespace":
		return stageNamespaces
	case "ConfigMap", "Secret", "ServiceAccount", "LimitRange", "ResourceQuota",
		"Role.rbac.authorization.k8s.io", "ClusterRole.rbac.authorization.k8s.io",
		"PriorityClass.scheduling.k8s.io", "RuntimeClass.node.k8s.io", "StorageClass.storage.k8s.io",
		"IngressClass.networking.k8s.io", "NetworkPolicy.networking.k8s.io":
		return stagePrerequisites
	}
	return stageOther
}
