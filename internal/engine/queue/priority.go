// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package queue

import "k8s.io/apimachinery/pkg/types"

// Priority returns that of the XR's running reconcile.
func (q *Queue) Priority(key types.NamespacedName) (priority int) {
	q.withRunning(key, func(it *item) { priority = it.running.priority })
	return priority
}
