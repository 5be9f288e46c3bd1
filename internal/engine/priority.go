// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

// Priority returns that of the reconcile: queue.Urgent or queue.Bulk.
func (r *Reconcile) Priority() int { return r.controller.queue.Priority(r.key) }
