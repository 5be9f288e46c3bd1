// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// maxReplacements limits the canaries that replace paused, pinned or deleted ones before any has passed.
// Their users may be escaping from a bad revision that has not reached its deadline yet.
const maxReplacements = 2

// A step is the current step, with counts of the active members that it matches.
type step struct {
	v1alpha1.RolloutStep

	matches  func(*Member) bool
	approved bool
	// passed and awaited count changed XRs. unproven counts those that were and still are unhealthy.
	matching, passed, awaited, unproven int
	// healthy counts the passed XRs that are healthy now.
	healthy int
	// trusted is true if the step needs no further proof that the revision works.
	trusted bool
}

func (s *step) quota() int {
	return cmp.Or(s.Count, (s.matching*cmp.Or(s.Percent, 100)+99)/100)
}

// runStep advances the current step, and reports whether it has ended.
func (d *decision) runStep(fleet *survey) bool {
	s := d.currentStep()
	if d.lacksApproval() {
		d.awaitApproval(v1alpha1.ReasonApprovalRequired, "needs approval")
		return false
	}
	// A step that soaks moves no more XRs, so tenants cannot prolong it by creating or labeling them.
	if s.MovesXRs() && (d.status.SoakStartedAt == nil || !s.trusted) {
		if !d.moveCandidates(s, fleet.candidates) {
			return false
		}
		if s.passed+d.status.ChangedInStep == 0 {
			return true // It was approved, and has nothing to soak.
		}
	}
	return d.keepsProof(s) && d.soak(s)
}

// keepsProof is false while none of the step's changed XRs is healthy.
func (d *decision) keepsProof(s *step) bool {
	switch {
	case s.passed > 0 && s.healthy == 0:
		d.report(v1alpha1.RolloutProgressing, v1alpha1.ReasonWaitingForHealth, "No XR that has passed step %d is healthy now", d.status.Step)
	case s.unproven > 0 && !s.trusted:
		d.awaitApproval(v1alpha1.ReasonNoCanary, "has no canary, because none of the changed XRs is healthy")
	default:
		return true
	}
	return false
}

// lacksApproval includes the earlier steps, because an edit of the steps can shift their numbers. Once
// the target is stable, the spec may already approve the next revision.
func (d *decision) lacksApproval() bool {
	for i, s := range first(d.spec.Steps, d.status.Step) {
		applies := i+1 == d.status.Step || !d.status.IsTargetStable()
		if applies && s.Approval == v1alpha1.ApprovalManual && d.Policy.CurrentApproval().Step <= i {
			return true
		}
	}
	return false
}

// soak reports whether the step's soak has ended.
func (d *decision) soak(s *step) bool {
	start := cmp.Or(d.status.SoakStartedAt, d.timestamp())
	if d.hasElapsed(start.Time, s.Soak.Duration) {
		return true
	}
	d.status.SoakStartedAt = start
	d.report(v1alpha1.RolloutProgressing, v1alpha1.ReasonSoaking, "Step %d of %d soaks revision %q until %s",
		d.status.Step, d.finalStep(), d.status.TargetRevision, start.Add(s.Soak.Duration).UTC().Format(time.RFC3339))
	return false
}

func (d *decision) currentStep() *step {
	s := &step{RolloutStep: v1alpha1.RolloutStep{Percent: 100}, approved: d.Policy.CurrentApproval().Step >= d.status.Step}
	isFinal := d.status.Step == d.finalStep()
	if !isFinal {
		s.RolloutStep = d.spec.Steps[d.status.Step-1]
	}
	own, namespace := selectorOf(s.Selector), selectorOf(s.NamespaceSelector)
	s.matches = func(m *Member) bool {
		set, exists := d.Namespaces[m.Tenant]
		return own.Matches(m.Labels) && (s.NamespaceSelector == nil || exists && namespace.Matches(set))
	}
	for _, m := range d.fleet {
		if !m.Paused && s.matches(m) {
			d.count(s, m)
		}
	}
	s.trusted = s.passed > 0 || s.approved || isFinal && d.status.IsTargetStable()
	return s
}

// selectorOf matches everything for nil, and nothing for a selector that Validate rejects.
func selectorOf(s *metav1.LabelSelector) labels.Selector {
	selector, err := metav1.LabelSelectorAsSelector(cmp.Or(s, &metav1.LabelSelector{}))
	if err != nil {
		return labels.Nothing()
	}
	return selector
}

func (d *decision) count(s *step, m *Member) {
	s.matching++
	switch move := d.openMove(m); {
	case move != nil && d.isAwaitedChange(move):
		s.awaited++
	case m.Revision != d.status.TargetRevision || !isGated(m.Reason):
	case wasUnhealthy(m.Reason) && m.Health != Healthy:
		s.unproven++
	case move == nil && m.Health != Failing:
		s.passed++
		if m.Health == Healthy {
			s.healthy++
		}
	}
}

// moveCandidates moves the step's next XRs, and reports whether all of them have passed.
func (d *decision) moveCandidates(s *step, candidates []*Member) bool {
	if s.trusted {
		maps.DeleteFunc(d.moves, d.isGivenUp)
	}
	next := d.pick(s, candidates)
	for _, m := range first(next, d.spec.MaxInFlight-d.inFlight()) {
		d.move(m, d.status.TargetRevision, d.reasonFor(m))
	}
	switch {
	case len(next) > 0 || d.countMoves(d.isAwaitedChange) > 0:
		d.reportMoving()
	case s.trusted:
		return true
	case s.matching == 0:
		d.awaitApproval(v1alpha1.ReasonNoCanary, "has no canary, because its selectors match no active XR")
	case d.status.ChangedInStep > 0:
		d.awaitApproval(v1alpha1.ReasonNoCanary, "has no canary, because none of the XRs that it changed is active and healthy")
	default:
		d.awaitApproval(v1alpha1.ReasonNoCanary, "has no canary, because the revision changes none of its healthy XRs")
	}
	return false
}

// isGivenUp reports whether an XR that was unhealthy has switched, and is not expected to recover.
func (d *decision) isGivenUp(uid types.UID, move *v1alpha1.RolloutMove) bool {
	m := d.members[uid]
	return wasUnhealthy(move.Reason) && !d.isAwaited(move) && m != nil && m.Revision == move.Revision && isOpen(d.Policy, move)
}

func (d *decision) reasonFor(m *Member) string {
	switch {
	case m.Health == Healthy:
		return v1alpha1.ReasonCanary
	case m.Health == Failing || d.wasCanary(m):
		return v1alpha1.ReasonAlreadyFailing
	}
	return v1alpha1.ReasonAlreadyPending
}

// pick returns the candidates that the step moves next, in order: those that a superseded revision
// left unhealthy, in any step; then healthy ones; then the others.
func (d *decision) pick(s *step, candidates []*Member) []*Member {
	repairs, healthy, unhealthy := d.rank(s, candidates)
	room := s.quota() - s.passed - s.awaited
	healthy = first(healthy, room)
	unhealthy = first(unhealthy, room-len(healthy)-s.unproven)
	if s.trusted {
		if len(repairs) > 0 {
			return repairs
		}
		return append(healthy, unhealthy...)
	}
	// An unhealthy XR cannot reveal a bad revision, so only a few get it before any XR has passed.
	unhealthyMoves := d.countMoves(func(move *v1alpha1.RolloutMove) bool { return wasUnhealthy(move.Reason) })
	allowance := d.spec.MaxInFlight - unhealthyMoves
	repairing := d.countMoves(func(move *v1alpha1.RolloutMove) bool { return wasUnhealthy(move.Reason) && d.isAwaited(move) }) > 0
	switch repairs = first(repairs, allowance); {
	case len(repairs) > 0 || repairing:
		return repairs
	case len(healthy)+s.awaited > 0:
		return first(healthy, min(s.quota(), d.spec.MaxInFlight)+d.spec.MaxFailed+maxReplacements+unhealthyMoves-d.status.ChangedInStep)
	}
	return first(unhealthy, allowance)
}

func (d *decision) rank(s *step, candidates []*Member) (repairs, healthy, unhealthy []*Member) {
	var previous, late []*Member
	for _, m := range candidates {
		// Tenants could keep a step open by creating XRs, which get the stable revision.
		isLate := !d.status.IsTargetStable() && m.Created.After(cmp.Or(d.status.StepStartedAt, d.status.StartedAt).Time)
		switch {
		case m.Health != Healthy && d.wasCanary(m):
			repairs = append(repairs, m)
		case !s.matches(m), isLate && (s.trusted || m.Health != Healthy):
		case m.Health != Healthy:
			unhealthy = append(unhealthy, m)
		case d.wasCanary(m):
			previous = append(previous, m)
		case isLate:
			late = append(late, m)
		default:
			healthy = append(healthy, m)
		}
	}
	return repairs, slices.Concat(previous, healthy, late), unhealthy
}

func (d *decision) awaitApproval(reason, cause string) {
	advice := append(Ineffective(d.Policy), "To continue, run "+d.command("promote"))
	d.report(v1alpha1.RolloutAwaitingApproval, reason, "Step %d of %d for revision %q %s. %s",
		d.status.Step, d.finalStep(), d.status.TargetRevision, cause, strings.Join(advice, ". "))
}
