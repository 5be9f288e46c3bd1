// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package dependency tracks the resources that each composite resource (XR) composes or requires,
// and maps a watch event to the XRs to reconcile.
//
// A Tracker is a plain data structure with no client, goroutine, clock or logger. Each XR
// controller has one, held in a Registry. Reconciles write to it (tracker.go), and event handlers
// search it (search.go).
//
// # References
//
// A Reference with a name matches the object with exactly that kind, namespace and name. An empty
// namespace means cluster-scoped; it is not a wildcard. The object need not exist yet.
//
// A Reference without a name is a selector. It matches every object of the kind that has all its
// labels, in its namespace or, if that is empty, in all namespaces.
//
// The tracker stores references, and never the objects that match them. It therefore cannot know
// that an object used to match. If an update changes an object's labels, the caller must call
// Dependants with both the old and the new object. The old labels find the XRs whose selectors have
// stopped matching.
//
// # Records
//
// An XR's record has three generations, each with the dependencies of one reconcile:
//
//	                 succeeded       failed    current
//	Require, Depend  kept            kept      grows
//	Track            its arguments   emptied   emptied
//	Fail             kept            current   emptied
//	Forget           emptied         emptied   emptied
//
// A reference is live, and visible to every search, while any generation has it. A failed reconcile
// thus keeps its own dependencies and those of the last success, so a change to either retries the
// XR. It drops only those of the previous failure, so repeated failures do not grow the record.
//
// # Structure
//
// Records (record.go) and the index (index.go) point to each other:
//
//	XR ─► record ─► generation ─► entry ◄─ kindIndex ◄─ GVK
//	        ▲                       │
//	        └─────── holders ───────┘
//
// An entry is one distinct reference. Its holders are the records that have it, in one list for each
// role: composed or required. A record has a link for each list that it is in (link.go). The link
// counts how often the generations have the reference, and stores the record's position in the list.
// The last holder to leave removes the entry, and the last entry removes the kindIndex.
//
// A kindIndex finds the entries that match an object with map lookups: one for the object's name,
// one for selectors without labels, and one for each of the object's labels. A selector is indexed
// under only one of its labels, which every match must have. The search then checks the others.
//
// # Cost
//
// Memory is linear in the number of references. A write takes time for one XR's references, however
// many XRs share them. Dependants takes time for the XRs that it returns and the selectors that are
// indexed under the object's labels. To measure these, run make bench BENCH=tracker.
//
// # Concurrency
//
// One lock guards a Tracker, so a search never sees part of a write. Any methods may be called
// concurrently, but the reconciles of one XR must not overlap, and Forget must come between them.
//
// # Other types
//
// A Tracker does not use the types in shared.go. They let other packages describe dependencies to
// each other without importing the watch engine.
package dependency
