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

// minDelay is the time in which the report stage stores a new deletion, which does not enqueue the XR.
const minDelay = time.Second

// waiting collects what a plan waits for.
type waiting struct {
	// wake is the first time at which the plan changes without an event, or zero.
	wake time.Time
	// irreversible is nil unless the plan needs a verification.
	irreversible *model.Irreversible
}

func (p *planner) wakeAt(at time.Time) {
	isEarliest := p.wait.wake.IsZero() || at.Before(p.wait.wake)
	if !at.IsZero() && isEarliest {
		p.wait.wake = at
	}
}

func (p *planner) wakeIn(delay time.Duration) { p.wakeAt(p.Now.Add(delay)) }

// verify reports whether writes whose grace periods have ended may happen now. If the input has no verification,
// it asks for one. A watch that is behind holds only these writes, so it is not an error: lag describes it.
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

// requestVerification adds the writes to those that Make returns as Plan.Irreversible.
func (p *planner) requestVerification(periods *model.GracePeriods, due model.Irreversible) {
	all := cmp.Or(p.wait.irreversible, &model.Irreversible{})
	all.Deletions = append(all.Deletions, due.Deletions...)
	all.Updates = append(all.Updates, due.Updates...)
	if since := periods.DueSince(slices.Concat(due.Deletions, due.Updates), p.Job.GracePeriod); since.After(all.Since) {
		all.Since = since
	}
	p.wait.irreversible = all
}

// inputs returns everything that the pipeline and the plan have read, except the XR and its revision.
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
