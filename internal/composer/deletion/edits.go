// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package deletion

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
)

// Edits tells a nested XR whether its parent changed its spec because of a user's edit. The parent
// records that before it writes, so the nested XR cannot see the write first. Edits covers only the
// XRs of this process. The zero value is ready, and is safe for concurrent use.
type Edits struct {
	mu sync.Mutex
	// specs holds, by parent, the hash of the desired spec of each nested XR or claim. Guarded by mu.
	specs map[types.UID]map[types.UID]uint64
	// byEdit has the nested objects whose desired spec has changed since their last Take. The value is
	// true if every such change followed a user's edit. Guarded by mu.
	byEdit map[types.UID]bool
}

// PassOn records the hashes of the specs that an XR is about to apply, and keeps the map.
func (e *Edits) PassOn(parent types.UID, specs map[types.UID]uint64, followsEdit bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.specs == nil {
		e.specs, e.byEdit = map[types.UID]map[types.UID]uint64{}, map[types.UID]bool{}
	}
	for nested, previous := range e.specs[parent] {
		if spec, desired := specs[nested]; !desired {
			delete(e.byEdit, nested)
		} else if spec != previous {
			earlier, pending := e.byEdit[nested]
			e.byEdit[nested] = followsEdit && (earlier || !pending)
		}
	}
	if e.specs[parent] = specs; len(specs) == 0 {
		delete(e.specs, parent)
	}
}

// Take reports whether the desired spec of a nested XR or claim has changed since the last call, and
// only because of users' edits.
func (e *Edits) Take(nested types.UID) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	defer delete(e.byEdit, nested)
	return e.byEdit[nested]
}

// Forget drops what an XR has passed on.
func (e *Edits) Forget(parent types.UID) { e.PassOn(parent, nil, false) }

// Doubt records that the XR's spec may have changed for another reason than a user's edit.
func (q *Queue) Doubt() { q.doubted = true }

// FollowsEdit reports whether a user's edit, and no other change to the XR's spec or revision, precedes
// the pipeline run with the revision. Call it before Update.
func (q *Queue) FollowsEdit(revision string) bool {
	return q.edited && !q.doubted && q.revision == revision
}

// Attribute sets FollowsEdit in all candidates of a pipeline run. Call it before Update. An object keeps
// the value of the run that first omitted it, so that a later edit releases nothing.
func (q *Queue) Attribute(candidates []Candidate, revision string) {
	previous := q.followsEdit
	if q.followsEdit = nil; len(candidates) > 0 {
		q.followsEdit = make(map[types.UID]bool, len(candidates))
	}
	for i, c := range candidates {
		follows, known := previous[c.Objects[0].UID]
		if !known {
			follows = q.FollowsEdit(revision)
		}
		candidates[i].FollowsEdit, q.followsEdit[c.Objects[0].UID] = follows, follows
	}
}
