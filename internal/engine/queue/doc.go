// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package queue decides when an XR is reconciled. The engine decides which XRs an event concerns.
//
// Schedule, in rule.go, gives each event a due time, a priority and a fan-out. A Queue holds an XR once,
// with the earliest time, the highest priority and the smallest fan-out of its events, and never drops it:
//
//	Notify ─► not due ─► in a line ─► running ─► Done
//	             ▲         │  ▲          │
//	             └─ park ◄─┘  └─ Yield ◄─┘
//
// A line serves urgent XRs, then bulk ones, then periodic ones. It rotates among the fan-outs of bulk
// work, and within a fan-out or another priority among tenants (line.go).
//
// Most XRs wait in the main line. Those that are large, or need the turn to allocate, wait in the
// line of a gate, which limits how many of them run at once (gate.go). A waiting XR occupies no
// worker, and a periodic reconcile keeps no other from starting (pool.go).
//
// An XR with only routine events is parked instead of started while a turn that it could take is in
// use. It is due again when that turn is free, or after maxRoutineWait (park.go).
//
// Writes tells the operator's own writes from those of other clients (writes.go).
//
// The package calls its objects XRs, although claims and some other kinds have a Queue too.
package queue
