// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr/revision"
)

// maxUnproven limits the entries of status.revisions that no XR uses or selects.
const maxUnproven = 50

// target returns the target's entry in status.revisions, or nil if the target is stable.
func (d *decision) target() *v1alpha1.RolloutRevision {
	return d.status.Unproven(d.status.TargetRevision)
}

// chooseTarget updates the stable, unproven and target revisions, and starts a rollout if one is due.
func (d *decision) chooseTarget() {
	s := d.status
	wasStable := s.IsTargetStable()
	wasWithdrawn := d.target().IsWithdrawn()
	wasQueued := d.target() != nil && d.target().State == v1alpha1.RevisionQueued
	d.contentOf(s.TargetRevision) // Cache the content while the status still describes the target.
	published := s.ObservedRevision != d.Newest.Spec.Revision
	d.updateStable()
	d.listRevisions()
	d.resume()
	d.updateStates(published)

	next := d.nextTarget()
	steps := hashOf(d.spec.Steps)
	isStable := next == s.StableRevision
	isWithdrawn := s.Unproven(next).IsWithdrawn()
	switch {
	// A queued revision that becomes the newest one concerns other XRs.
	case s.ID == "", wasStable != isStable, wasQueued && next == d.Newest.Name, !d.isSameRelease(s.TargetRevision, next):
		d.supersede(next)
	case wasWithdrawn && !isWithdrawn:
		s.Failures = nil
		d.start(next)
	case !isStable && steps != s.StepsHash:
		d.start(next)
	case isWithdrawn && !wasWithdrawn:
		s.Deletions = nil
	}
	s.TargetRevision = next
	s.StepsHash = steps
	d.forgetRevisions()
}

// isSameRelease reports whether two revisions differ only in metadata that no XR selects by. A chart changes
// a label in each release, including the one that commits an approval.
func (d *decision) isSameRelease(older, newer string) bool {
	if older == newer {
		return true
	}
	a := d.Revisions.Named(older)
	b := d.Revisions.Named(newer)
	differs := func(m *member) bool {
		if a == nil { // Its labels are unknown.
			return len(m.Selector) > 0 && m.selected == newer && m.isBehind()
		}
		return matches(m.selector(), a) != matches(m.selector(), b)
	}
	return d.contentOf(older) == d.contentOf(newer) && !slices.ContainsFunc(d.all, differs)
}

func (d *decision) updateStable() {
	s := d.status
	needsStable := func(m *member) bool { return d.baseline(m) == s.StableRevision }
	switch {
	case s.ID == "" || s.StartedAt == nil:
		*s = v1alpha1.RolloutPolicyStatus{ObservedStatus: s.ObservedStatus, Origin: d.Policy.UID, LastHandledReconcileAt: d.resumeToken()}
		s.MixedFleet = d.isMixed()
		d.deriveStable()
	case d.Revisions.Named(s.StableRevision) == nil && !slices.ContainsFunc(d.all, needsStable):
		d.deriveStable()
	}
}

// isOnlyRelabel reports whether the target is the stable revision with other metadata, and changes none of the
// XRs that have its content. It then needs no steps.
func (d *decision) isOnlyRelabel() bool {
	s := d.status
	return d.target() != nil && d.target().State == v1alpha1.RevisionUnfinished && !d.spec.Paused && !s.MixedFleet &&
		d.isSameRelease(s.StableRevision, s.TargetRevision) && !slices.ContainsFunc(d.fleet, d.mayChangeByRelabel)
}

func (d *decision) mayChangeByRelabel(m *member) bool {
	if m.content != m.wanted || m.Paused || m.excluded {
		return false
	}
	if m.differs || m.movedWithChange() {
		return true
	}
	return m.awaitsRelabel() && !d.isConclusive(m, d.Previews[Subject{m.UID, m.selected}])
}

// baseline returns the last proven revision that the member used.
func (d *decision) baseline(m *member) string {
	if m.IsUnfinished(d.Policy) {
		return m.Record.From
	}
	return m.Revision
}

// activeMembers returns the members that show which revisions are in use. Paused ones count only if all are.
func (d *decision) activeMembers() []*member {
	if active := slices.DeleteFunc(slices.Clone(d.all), func(m *member) bool { return m.Paused }); len(active) > 0 {
		return active
	}
	return d.all
}

// isMixed reports whether XRs that select the same revision use different contents.
func (d *decision) isMixed() bool {
	used := map[string]string{}
	for _, m := range d.activeMembers() {
		used[m.selected] = cmp.Or(used[m.selected], m.content)
		if used[m.selected] != m.content {
			return true
		}
	}
	return false
}

// deriveStable takes the newest revision only if no XR that selects it uses other content, because the
// policy may have lost its status in the middle of a rollout.
func (d *decision) deriveStable() {
	users := map[string]int{d.Newest.Name: 0}
	for _, m := range d.activeMembers() {
		switch own := d.baseline(m); {
		case own == m.Revision && !m.isBehind():
			// The XR is up to date, so it is no sign of an unfinished rollout.
		case m.selected == d.Newest.Name:
			users[own]++
		default:
			d.list(m.selected, v1alpha1.RevisionQueued)
		}
	}
	mostUsed := slices.MaxFunc(slices.Sorted(maps.Keys(users)), func(a, b string) int { return cmp.Compare(users[a], users[b]) })
	d.setStable(mostUsed)
	d.status.ObservedRevision = cmp.Or(d.Revisions.Named(d.status.StableRevision), d.Newest).Spec.Revision
}

func (d *decision) setStable(name string) {
	d.status.StableContent = d.contentOf(name) // first, because contentOf reads StableRevision
	d.status.StableRevision = name
	d.unlist(name)
}

func (d *decision) list(name, state string) {
	if s := d.status; name != s.StableRevision && s.Unproven(name) == nil {
		s.Revisions = append(s.Revisions, v1alpha1.RolloutRevision{Name: name, Content: d.contentOf(name), State: state, Since: *d.timestamp()})
	}
}

func (d *decision) unlist(name string) {
	d.status.Revisions = slices.DeleteFunc(d.status.Revisions, func(r v1alpha1.RolloutRevision) bool { return r.Name == name })
}

// listRevisions also lists the revisions that were superseded before the controller saw them. A recreated
// Composition numbers its revisions from the start, and all of them are new.
func (d *decision) listRevisions() {
	s := d.status
	renumbered := d.Newest.Spec.Revision < s.ObservedRevision
	for _, r := range slices.SortedFunc(slices.Values(d.Revisions), revision.CompareAge) {
		if r.Spec.Revision > s.ObservedRevision || renumbered || r.Name == d.Newest.Name {
			d.list(r.Name, v1alpha1.RevisionUnfinished)
		}
	}
	s.ObservedRevision = d.Newest.Spec.Revision
}

func (d *decision) resumeToken() string {
	return d.Policy.Annotations[v1.AnnotationReconcileRequestedAt]
}

// resume forgets the causes of a halt. Those that persist halt the rollout again.
func (d *decision) resume() {
	s := d.status
	if token := d.resumeToken(); token == "" || token == s.LastHandledReconcileAt {
		return
	}
	s.LastHandledReconcileAt = d.resumeToken()
	s.Phase = ""
	s.MixedFleet = false
	s.Failed = 0
	s.Failures = nil
	s.Deletions = nil
	s.ResumedAt = d.timestamp()
	for i, r := range s.Revisions {
		s.Revisions[i].Failed = r.Failed && r.Content != d.contentOf(s.TargetRevision)
	}
	s.Moves = slices.DeleteFunc(s.Moves, func(move v1alpha1.RolloutMove) bool { return d.members[move.UID] == nil })
	for i := range s.Moves {
		if move := &s.Moves[i]; hasFailed(move) {
			move.Failure = ""
			move.OwnFailure = false
			move.FailingSince = nil
			move.WaitingSince = nil
			move.Consumer = nil
			move.Suspect = true
		}
	}
}

func (d *decision) updateStates(published bool) {
	for i := range d.status.Revisions {
		r := &d.status.Revisions[i]
		r.State = d.stateOfRevision(r, published)
		if r.State == v1alpha1.ReasonReverted {
			r.Failed = false
		}
	}
}

// stateOfRevision returns the next state. published is true if the Composition has just changed.
func (d *decision) stateOfRevision(r *v1alpha1.RolloutRevision, published bool) string {
	s := d.status
	isNewest := r.Name == d.Newest.Name
	isCatchUp := r.Name == s.TargetRevision && !published && d.awaitsCatchUp(r)
	mayBeTarget := isNewest || isCatchUp
	switch {
	case d.Policy.Aborts(r.Name):
		return v1alpha1.ReasonAborted
	case mayBeTarget && d.mustRollBack() && d.isSameRelease(s.TargetRevision, r.Name):
		return v1alpha1.ReasonRolledBack
	case isNewest:
		return v1alpha1.RevisionUnfinished
	case isCatchUp:
		return v1alpha1.RevisionQueued
	case d.isReverted(r):
		return v1alpha1.ReasonReverted
	}
	return r.State
}

// isReverted reports whether the Composition went back to the stable release during r's rollout.
func (d *decision) isReverted(r *v1alpha1.RolloutRevision) bool {
	if d.Newest.Name != d.status.StableRevision {
		isBackWithNewLabels := r.Content != d.status.StableContent && d.isSameRelease(d.status.StableRevision, d.Newest.Name)
		if !isBackWithNewLabels {
			return false
		}
	}
	return r.State == v1alpha1.RevisionUnfinished || d.isRolledBackTarget(r)
}

func (d *decision) isRolledBackTarget(r *v1alpha1.RolloutRevision) bool {
	return r.State == v1alpha1.ReasonRolledBack && r.Name == d.status.TargetRevision
}

// awaitsCatchUp includes a target that was rolled back, so that its failure stays visible.
func (d *decision) awaitsCatchUp(r *v1alpha1.RolloutRevision) bool {
	if r == nil {
		return false
	}
	return r.State == v1alpha1.RevisionQueued || d.isRolledBackTarget(r)
}

// mustRollBack counts only the XRs that have failed on trial. After a failed preview, the moved XRs work. A
// tenant can cause any other failure, and must not be able to move the XRs of all others.
func (d *decision) mustRollBack() bool {
	failures := slices.DeleteFunc(slices.Clone(d.status.Failures), func(f v1alpha1.RolloutFailure) bool { return !f.OwnFailure || d.Policy.Excludes(f.Tenant) })
	return d.spec.OnFailure == v1alpha1.OnFailureRollback && len(failures) > d.spec.MaxFailed
}

// nextTarget returns the newest revision or, once that is stable, a queued one that an XR selects.
func (d *decision) nextTarget() string {
	next := d.Newest.Name
	if next != d.status.StableRevision {
		return next
	}
	for _, m := range d.all {
		r := d.status.Unproven(m.selected)
		if !d.awaitsCatchUp(r) || m.Paused || !d.mayUseSelected(m) {
			continue
		}
		// Take the first such revision, but prefer the current target.
		if next == d.Newest.Name || r.Name == d.status.TargetRevision {
			next = r.Name
		}
	}
	return next
}

// mayUseSelected is false if the member may select an older revision only because its own has vanished.
func (d *decision) mayUseSelected(m *member) bool {
	return m.selected == d.Newest.Name || d.Revisions.Named(m.Revision) != nil
}

// supersede starts the rollout of another release. A halt stays with the content that caused it.
func (d *decision) supersede(next string) {
	s := d.status
	if last := d.target(); last != nil && next != s.StableRevision && len(d.standingFailures()) > d.spec.MaxFailed {
		last.Failed = true
	}
	d.start(next)
	s.Failed = 0
	s.Failures = nil
	s.Skipped = nil
	s.Deletions = nil
}

func (d *decision) start(target string) {
	s := d.status
	if s.ID != "" && s.CompletedAt == nil {
		d.addHistory(s.Phase)
	}
	s.ID = d.NextID
	s.TargetRevision = target
	s.StartedAt = d.timestamp()
	s.CompletedAt = nil
	s.Phase = ""
	d.startStep(1)
}

func (d *decision) addHistory(phase v1alpha1.RolloutPhase) {
	s := d.status
	s.History = append(s.History, v1alpha1.RolloutRecord{
		ID: s.ID, Revision: s.TargetRevision, Phase: phase, StartedAt: *s.StartedAt, EndedAt: *d.timestamp(), Updated: s.Updated, Failed: s.Failed,
	})
	s.History = s.History[max(0, len(s.History)-maxListed):]
}

// prove ends the target's rollout. Only the newest revision becomes stable, so stable never goes back.
func (d *decision) prove() {
	s := d.status
	if s.CompletedAt == nil {
		s.CompletedAt = d.timestamp()
		d.addHistory(v1alpha1.RolloutComplete)
	}
	d.unlist(s.TargetRevision)
	d.setStable(d.Newest.Name)
	s.TargetRevision = s.StableRevision
	s.SoakStartedAt = nil
	s.ChangedInStep = 0
	for i, r := range s.Revisions {
		if r.State == v1alpha1.RevisionUnfinished {
			s.Revisions[i].State = v1alpha1.RevisionQueued
		}
	}
}

func (d *decision) forgetRevisions() {
	s := d.status
	needed := sets.New(s.TargetRevision, ptr.Deref(d.spec.Abort, v1alpha1.RolloutAbort{}).Revision)
	for _, m := range d.all {
		needed.Insert(m.Revision, m.selected)
	}
	excess := len(s.Revisions) - maxUnproven
	s.Revisions = slices.DeleteFunc(s.Revisions, func(r v1alpha1.RolloutRevision) bool {
		if needed.Has(r.Name) {
			return false
		}
		excess--
		isObsolete := !r.Failed && d.Revisions.Named(r.Name) == nil
		return excess >= 0 || isObsolete
	})
}

// route decides where each member goes, and counts the members. Once the target is stable, the fleet also
// has the XRs that missed the rollout of another proven revision.
func (d *decision) route() {
	s := d.status
	s.Total = 0
	s.Updated = 0
	s.Behind = 0
	s.Unhealthy = 0
	d.fleet = nil
	for _, m := range d.all {
		selected := s.Unproven(m.selected)
		m.inFleet = false
		m.returns = ""
		m.moved = m.IsUnfinished(d.Policy) && !d.wasOvertaken(m)
		switch {
		case m.moved && selected.IsWithdrawn():
			m.returns = selected.State
		case m.moved && d.selectsOrigin(m):
			m.returns = v1alpha1.ReasonReverted
		case selected.IsWithdrawn(), !d.mayUseSelected(m):
			// The XR stays on its revision.
		case m.selected == s.TargetRevision, s.IsTargetStable() && selected == nil:
			m.inFleet = true
			d.fleet = append(d.fleet, m)
		}
		d.countMember(m)
	}
}

// selectsOrigin reports whether the Composition was reverted to what the member used before it moved.
func (d *decision) selectsOrigin(m *member) bool {
	if m.selected == m.Record.From {
		return true
	}
	return m.content != m.wanted && m.wanted == d.contentOf(m.Record.From)
}

// wasOvertaken reports whether a later rollout completed without the member, which ended its own.
func (d *decision) wasOvertaken(m *member) bool {
	return d.status.Unproven(m.Revision).State == v1alpha1.RevisionQueued && matches(m.selector(), d.Revisions.Named(d.status.StableRevision))
}

func (d *decision) countMember(m *member) {
	s := d.status
	if m.selected == s.TargetRevision {
		s.Total++
		if !m.isBehind() {
			s.Updated++
		}
	}
	if m.isBehind() {
		s.Behind++
	}
	isUnrecovered := m.Health == Pending && !m.Paused && wasUnhealthy(m.Record.Reason)
	if m.Health == Failing || isUnrecovered {
		s.Unhealthy++
	}
}
