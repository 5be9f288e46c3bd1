// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/hold"
	"github.com/crosswatch-io/crosswatch/internal/composer/identity"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// unknownRetryDelay is the time between attempts to read the objects below or beside an undesired one. A
// kind that the operator cannot list has no watch that could enqueue the XR.
const unknownRetryDelay = 15 * time.Second

// An omission is an undesired object with the facts about it, and the verdict on its deletion.
type omission struct {
	// nodes has the object, followed by those below it. An index of nodes is also valid for
	// facts.Objects and, unless facts.Unknown is set, for Verdict.Resources.
	nodes []*model.Node
	facts model.Candidate
	model.Verdict
}

func (o *omission) top() *model.Observation { return o.nodes[0].Observation }

// decideDeletions decides which of the undesired objects are deleted now, and updates the queue in the memory.
func (p *planner) decideDeletions(undesired []*model.Observation) (*model.Deletions, []omission) {
	d := &model.Deletions{Facts: p.gatherFacts(undesired), Undesired: p.Delete, Nested: p.nestedWithHolds()}
	p.holdForWithheldDetails(d.Facts.Candidates)
	p.holdBesideChangedAddress(d.Facts.Candidates, undesired)
	if p.Job.IsPreview() { // A preview decides as if the grace period had passed, and all watches were current.
		d.Decision = hold.Decide(d.Facts)
		d.SuggestedMoves = identity.SuggestMoves(p.Desired.Draft, p.Match)
	} else {
		d.Decision = p.decideInTime(d.Facts)
	}
	omissions := make([]omission, len(undesired))
	for i, o := range undesired {
		omissions[i] = omission{nodes: p.treeOf(o).Nodes, facts: d.Facts.Candidates[i], Verdict: d.Verdicts[i]}
		if p.Memory.Deletions.Get(o.Object.GetUID()).New && !d.Verdicts[i].IsHeld() && p.Job.GracePeriod > 0 {
			d.Scheduled = append(d.Scheduled, o)
		}
		if o.Unmoved != "" {
			d.Unmoved = append(d.Unmoved, o.Unmoved)
		}
	}
	return d, omissions
}

// decideInTime adds the facts that depend on time to the candidates, and decides. A deletion waits for its grace
// period, for its entry in the status, and for a verification. That costs requests, so it comes last.
func (p *planner) decideInTime(facts model.DeletionFacts) model.Decision {
	queue := &p.Memory.Deletions
	p.addGracePeriods(facts.Candidates)
	decision := hold.Decide(facts)
	// A deletion waits until the status lists it, so that a rollout sees it even after a crash.
	// A teardown does not wait, because it must finish even if the status cannot be written.
	unlisted := slices.DeleteFunc(dueOf(facts, decision), p.listedInStatus().Has)
	if len(unlisted) > 0 && !facts.Teardown {
		p.wakeIn(minDelay)
		decision = postpone(facts, unlisted, "")
	}
	for _, v := range decision.Verdicts {
		if v.Released { // A revert needs time to reach the resources that were held with a protected one.
			queue.Restart(v.Resources[0].UID, p.Now)
			p.wakeIn(max(p.Job.GracePeriod, minDelay))
		}
	}
	if due := dueOf(facts, decision); len(due) > 0 {
		if verified, lag := p.verify(&queue.GracePeriods, model.Irreversible{Deletions: due}); !verified {
			return postpone(facts, due, lag)
		}
	}
	return decision
}

// addGracePeriods starts the grace period of each candidate whose omission follows from complete inputs.
func (p *planner) addGracePeriods(candidates []model.Candidate) {
	queue := &p.Memory.Deletions
	var omitted []types.UID
	for _, c := range candidates {
		if c.Incomplete == "" {
			omitted = append(omitted, c.Objects[0].UID)
		}
	}
	queue.Update(omitted, p.Job.Revision.Name, p.Now)
	p.wakeAt(queue.Deadline(p.Job.GracePeriod))
	for i, c := range candidates {
		awaitsReader := c.FollowsReader && !p.Job.Hold.Lists(c.Objects[0].UID) // A prune has its own order.
		candidates[i].InGracePeriod = awaitsReader || queue.InGracePeriod(c.Objects[0].UID, p.Job.GracePeriod)
		if c.Unknown != "" {
			p.wakeIn(unknownRetryDelay)
		}
		if c.Incomplete != "" && !p.Job.XR.HasCondition(commonv1.TypeDeletionsHeld) {
			p.wakeIn(model.RetryDelay) // A change to an XRD enqueues only the XRs whose cached status has the condition.
		}
	}
}

func (p *planner) listedInStatus() sets.Set[types.UID] {
	listed := sets.New[types.UID]()
	for _, d := range p.Job.XR.Records().Deletions {
		listed.Insert(d.UID)
	}
	return listed
}

func dueOf(facts model.DeletionFacts, decision model.Decision) (due []types.UID) {
	for i, v := range decision.Verdicts {
		if v.IsDue() {
			due = append(due, facts.Candidates[i].Objects[0].UID)
		}
	}
	return due
}

// postpone extends the grace periods of the objects in the facts, and decides again. A lag also holds them.
func postpone(facts model.DeletionFacts, objects []types.UID, lag string) model.Decision {
	postponed := sets.New(objects...)
	for i := range facts.Candidates {
		if c := &facts.Candidates[i]; postponed.Has(c.Objects[0].UID) {
			c.InGracePeriod = true
			c.Incomplete = lag
		}
	}
	return hold.Decide(facts)
}

func (p *planner) nestedWithHolds() (nested []xr.XR) {
	for _, o := range p.Observed.Composed {
		if xr.Of(o.Object).HasCondition(commonv1.TypeDeletionsHeld) && !slices.Contains(p.Delete, o) {
			nested = append(nested, xr.Of(o.Object))
		}
	}
	return nested
}

// endsTeardown reports whether the finalizer may be removed, which is verified like a deletion.
// It sets deletions.EndDelayed if a watch is behind.
func (p *planner) endsTeardown(deletions *model.Deletions) (ends bool) {
	if !p.Job.XR.IsDeleting() || p.Job.IsPreview() {
		return false
	}
	nothingRemains := len(p.Apply) == 0 && len(p.Delete) == 0 && len(p.Observed.Controlled()) == 0
	if nothingRemains {
		ends, deletions.EndDelayed = p.verify(&p.Memory.Deletions.GracePeriods, model.Irreversible{})
	}
	return ends
}
