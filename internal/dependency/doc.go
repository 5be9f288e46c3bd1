// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package dependency maps a watch event to the composite resources (XRs) to reconcile. An XR depends
// on the objects that it composes, and on those that the steps of its pipeline require as input.
//
// A Tracker is a plain data structure with no client, goroutine, clock or logger. Each XR
// controller has one, held in a Registry. Reconciles write to it (tracker.go) and read their XR's
// dependencies back (record.go). Event handlers search it (search.go).
//
// # References
//
// A Reference with a name matches the object with exactly that kind (GVK), namespace and name. An
// empty namespace means cluster-scoped; it is not a wildcard. The object need not exist yet.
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
// A reconcile calls Require before each read and Depend before each apply. It ends with Track if it
// succeeded, or else with Fail. An XR's record has three generations, each with the dependencies of
// one reconcile. The calls change them as follows:
//
//	Call            | succeeded     | failed          | current
//	Require, Depend | kept          | kept            | grows
//	Track           | its arguments | emptied         | emptied
//	Fail            | kept          | the old current | emptied
//	Forget          | emptied       | emptied         | emptied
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
// role: composed or required. A record has a link for each list that it is in (link.go), which counts
// how often its generations have the reference. At zero, the record leaves the list, and the list's
// last holder takes its position. An entry without holders is removed, as is an empty kindIndex.
//
// A kindIndex finds the entries that match an object with map lookups: by the object's name, and then
// by each of its labels, among the selectors for its namespace and those for all namespaces. A
// selector is indexed under only one of its labels, which every match must have. The search then
// checks the others. A selector without labels is looked up directly.
//
// # Cost
//
// Memory is linear in the peak number of references, because Go's maps and slices do not shrink. The
// time of a write does not depend on how many XRs share a reference, nor that of Dependants on how
// many XRs do not match. To measure these, run make bench BENCH=tracker.
//
// # Concurrency
//
// One lock guards a Tracker, so a search never sees part of a write. Any methods may be called
// concurrently, but the reconciles of one XR must not overlap each other or its Forget.
//
// # Other types
//
// A Tracker does not use the types in shared.go. They let other packages describe dependencies to
// each other without importing the watch engine.
package dependency
