// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package queue decides when an XR is reconciled. The engine decides which XRs an event concerns.
// The package calls its objects XRs, although claims and some other kinds have a Queue too.
//
// # The path of one XR
//
// Schedule gives each event a due time, a priority and a fan-out (rule.go). A Queue holds an XR
// once, with the earliest time, the highest priority and the smallest fan-out of its events
// (request.go), and never drops it:
//
//	Notify ─► not due ─► in line ─► running ─► Done
//	             ▲        │  ▲         │
//	             └─ park ◄┘  └─ Yield ◄┘
//
// # One order
//
// A line serves urgent XRs, then bulk ones, then periodic ones. It rotates among the fan-outs of
// bulk work, and within a fan-out or another priority among the pairs of controller and tenant
// (line.go). An XR that is due waits in two lines: one of its Queue, and that of the Pool. It leaves
// both when it starts, and occupies no worker until then.
//
// # What belongs to one controller
//
// Its Queue (queue.go) has:
//
//   - The main line, which orders its XRs while the Pool has idle workers (start.go).
//   - One worker of its own for each priority, so that no other controller can stop it (workers.go).
//   - A limit on its running reconciles, and on each tenant's share of them (limit.go).
//   - Gates, which limit how many XRs of a group run at once. An XR that is large, or needs the
//     turn to allocate, waits in the line of a gate instead of the main one (gate.go).
//
// An XR with only routine events is parked instead of started while a turn that it could take is in
// use. It is due again when that turn is free, or after maxRoutineWait (park.go).
//
// # What belongs to the process
//
//   - The Pool lends the workers that a Queue needs besides its own. While it is exhausted, its
//     line decides which XR gets each worker that is returned (pool.go).
//   - One mutex, which is the Pool's, guards the Pool and all its Queues.
//   - Writes tells the operator's own writes from those of other clients (writes.go).
//
// With C Queues and a Pool of P workers, at most 2C + P urgent and bulk reconciles run at once, and
// C + P periodic ones, however many XRs wait.
//
// A worker is a right to run, and not a goroutine. Each controller has enough goroutines for its
// limit, and they wait in Get.
package queue
