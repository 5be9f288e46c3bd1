// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package priority has the order in which the queue starts reconciles, and in which their calls reach
// a busy function.
package priority

// A Level is the priority of a reconcile or of a function call. A higher one goes first. The values
// appear in the priority label of the metric workqueue_depth.
type Level int

const (
	// Urgent is for a user's change, and for events that concern few XRs.
	Urgent Level = 0
	// Bulk is for all other events, and for retries, deadlines and the initial list.
	Bulk Level = -100
	// Periodic is for a reconcile whose only reason is an expired response, a poll interval, a
	// repeated apply or the resync.
	Periodic Level = -200
)

// PeriodicShare guarantees periodic work one in this many workers and function calls, because an
// expired response can be what ends a user's access.
const PeriodicShare = 10
