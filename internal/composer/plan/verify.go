// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"slices"
	"time"

	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
)

// minDelay is the shortest requeue delay for a postponed deletion. A deletion waits until the XR's
// status lists it, and that status update does not enqueue the XR, so the plan must requeue it.
const minDelay = time.Second

// waiting holds the requeue time and the verification that postponed writes need.
type waiting struct {
	// wake is the earliest deadline, such as the end of a grace period, or zero if there is none.
	wake time.Time
	// irreversible lists the writes that need a verification. It is nil if the plan needs none.
	irreversible *model.Irreversible
}

func (p *planner) wakeAt(at time.Time) {
	isEarliest := p.wait.wake.IsZero() || at.Before(p.wait.wake)
	if !at.IsZero() && isEarliest {
		p.wait.wake = at
	}
}

func (p *planner) wakeIn(delay time.Duration) { p.wakeAt(p.Now.Add(delay)) }

// verify reports whether the plan may include irreversible writes whose grace periods have ended.
// A stale cache can make a pipeline omit a resource, so the driver must first check the plan's
// inputs against the API server. If it has not, verify requests that check and returns false.
//
// lag describes a cache that is behind. It is not an error, because the XR's other writes can
// proceed. When the cache catches up, the grace periods restart, because the pipeline might have
// desired the objects in the meantime.
func (p *planner) verify(periods *model.GracePeriods, due model.Irreversible) (verified bool, lag string) {
	v := p.Verification
	if v == nil {
		p.requestVerification(periods, due)
		return false, ""
	}
	if v.Lag != "" {
		periods.Stall()
	} else {
		restarted := periods.Resume(v.At)
		if v.Current && !restarted {
			return true, ""
		}
	}
	p.wakeAt(v.At.Add(model.RetryDelay))
	return false, v.Lag
}

// requestVerification adds the writes to Plan.Irreversible, which makes the driver verify the
// inputs and call Make again. Deletions and updates share one verification.
func (p *planner) requestVerification(periods *model.GracePeriods, due model.Irreversible) {
	all := cmp.Or(p.wait.irreversible, &model.Irreversible{})
	all.Deletions = append(all.Deletions, due.Deletions...)
	all.Updates = append(all.Updates, due.Updates...)
	if since := periods.DueSince(slices.Concat(due.Deletions, due.Updates), p.Job.GracePeriod); since.After(all.Since) {
		all.Since = since
	}
	p.wait.irreversible = all
}

// inputs returns the cached reads that a verification must cover. It omits the XR, its revision
// and the ProtectionPolicies, which the driver checks separately.
func (p *planner) inputs() []dependency.Input {
	inputs := slices.Clone(p.Desired.Pipeline.Inputs)
	for _, o := range p.Observed.Composed {
		inputs = append(inputs, dependency.NewInput(model.IdentityOf(o.Ref)))
	}
	for _, ref := range slices.Concat(p.Observed.Missing, p.Observed.Related, p.surroundings.Related) {
		inputs = append(inputs, dependency.NewInput(model.IdentityOf(ref)))
	}
	return inputs
}
