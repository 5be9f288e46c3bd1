// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package deletion

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// Revisions has the name of a CompositionRevision for each of some XRs.
type Revisions = map[v1alpha1.RolloutObject]string

// An Edit is a user's change to the spec of a root XR or its claim.
type Edit struct {
	Root v1alpha1.RolloutObject
	// Before is the root XR's editable spec before the change, as JSON.
	Before []byte
}

// Changes describes what happened to an XR's spec and revision between two pipeline runs. The zero value
// means nothing.
type Changes struct {
	// Edit is the first edit, or nil. It must not be modified.
	Edit *Edit
	// Left has the former revision of the XR if it has switched, and of each XR above it whose switch may
	// have changed its spec. It must not be modified.
	Left Revisions
	// Other is true if the spec may have changed for any other reason.
	Other bool
}

// IsOnlyEdit reports whether a user's edit is the only change.
func (c Changes) IsOnlyEdit() bool { return c.Edit != nil && !c.Other && len(c.Left) == 0 }

// then returns the sum of c and later changes. An XR that has switched twice keeps its first revision.
func (c Changes) then(later Changes) Changes {
	sum := Changes{Edit: cmp.Or(c.Edit, later.Edit), Left: c.Left, Other: c.Other || later.Other}
	if len(later.Left) > 0 {
		sum.Left = maps.Clone(later.Left)
		maps.Copy(sum.Left, c.Left)
	}
	return sum
}

// explain returns the changes that account for a new spec of a nested XR.
func (c Changes) explain() Changes {
	c.Other = c.Other || c.Edit == nil && len(c.Left) == 0
	return c
}

// Edits tells a nested XR why its parent changed its spec. The parent records that before it writes, so
// the nested XR cannot see the write first. Edits covers only the XRs of this process. The zero value is
// ready, and is safe for concurrent use.
type Edits struct {
	mu sync.Mutex
	// specs holds, by parent, the hash of the desired spec of each nested XR or claim. Guarded by mu.
	specs map[types.UID]map[types.UID]uint64
	// changes has the nested objects whose desired spec has changed since their last Take. Guarded by mu.
	changes map[types.UID]Changes
}

// PassOn records the hashes of the specs that an XR is about to apply, and keeps the map. The changes are
// those that precede the XR's pipeline run.
func (e *Edits) PassOn(parent types.UID, specs map[types.UID]uint64, changes Changes) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.specs == nil {
		e.specs, e.changes = map[types.UID]map[types.UID]uint64{}, map[types.UID]Changes{}
	}
	for nested, previous := range e.specs[parent] {
		if spec, desired := specs[nested]; !desired {
			delete(e.changes, nested)
		} else if spec != previous {
			e.changes[nested] = e.changes[nested].then(changes.explain())
		}
	}
	if e.specs[parent] = specs; len(specs) == 0 {
		delete(e.specs, parent)
	}
}

// Take returns why the spec of a nested XR or claim has changed since the last call. The result is Other
// if the parent has recorded no change.
func (e *Edits) Take(nested types.UID) Changes {
	e.mu.Lock()
	defer e.mu.Unlock()
	defer delete(e.changes, nested)
	return e.changes[nested].explain()
}

// Forget drops what an XR has passed on.
func (e *Edits) Forget(parent types.UID) { e.PassOn(parent, nil, Changes{}) }

// AddChanges records why the XR's spec has changed.
func (q *Queue) AddChanges(c Changes) { q.changes = q.changes.then(c) }

// Changes returns the changes that precede a pipeline run of the XR with the revision. Call it before Update.
func (q *Queue) Changes(x v1alpha1.RolloutObject, revision string) Changes {
	if q.revision == "" || q.revision == revision {
		return q.changes
	}
	return q.changes.then(Changes{Left: Revisions{x: q.revision}})
}

// Attribute sets FollowsEdit in all candidates of a pipeline run. An object keeps the value of the run that
// first omitted it, so that a later edit releases nothing. If there are new ones, Attribute calls explain once
// for a test. It changes nothing if explain fails.
func (q *Queue) Attribute(candidates []Candidate, explain func() (followsEdit func(types.UID) bool, _ error)) (err error) {
	var followsEdit func(types.UID) bool
	if slices.ContainsFunc(candidates, func(c Candidate) bool { _, known := q.followsEdit[c.Objects[0].UID]; return !known }) {
		if followsEdit, err = explain(); err != nil {
			return err
		}
	}
	previous := q.followsEdit
	if q.followsEdit = nil; len(candidates) > 0 {
		q.followsEdit = make(map[types.UID]bool, len(candidates))
	}
	for i, c := range candidates {
		uid := c.Objects[0].UID
		follows, known := previous[uid]
		if !known {
			follows = followsEdit(uid)
		}
		candidates[i].FollowsEdit, q.followsEdit[uid] = follows, follows
	}
	return nil
}
