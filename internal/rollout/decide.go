// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
)

// maxListed limits status.failures and status.history.
const maxListed = 10

// Input is the state from which Decide plans.
type Input struct {
	// Policy must have the schema's defaults.
	Policy    *v1alpha1.RolloutPolicy
	Problem   Problem
	Revisions Revisions
	// Members are sorted by namespace and name, which is the order in which they move.
	Members []Member
	// Namespaces holds the labels of each namespace. Only namespace selectors need it.
	Namespaces map[string]labels.Set
	Previews   map[Subject]Preview
	// Since is when the caller began to observe the XRs. Earlier time counts toward no deadline.
	Since time.Time
}

// A Plan is the result of Decide.
type Plan struct {
	// Status is the status to store.
	Status v1alpha1.RolloutPolicyStatus
	// Previews lists the previews that the rollout needs next.
	Previews []Subject
	// WakeAt is when the plan changes without a change of the input, or zero.
	WakeAt time.Time
}

// Decide advances a rollout as far as the input allows.
func Decide(c clock.PassiveClock, in Input) Plan {
	in.Policy = in.Policy.DeepCopy()
	d := &decision{
		Input: in, spec: &in.Policy.Spec, status: &in.Policy.Status, now: c.Now().Truncate(time.Microsecond),
		members: map[types.UID]*Member{}, moves: map[types.UID]*v1alpha1.RolloutMove{},
	}
	d.decide()
	d.plan.Status = *d.status
	return d.plan
}

// decision holds the state of one call to Decide. spec and status belong to its copy of the policy.
type decision struct {
	Input

	spec   *v1alpha1.RolloutPolicySpec
	status *v1alpha1.RolloutPolicyStatus
	now    time.Time
	plan   Plan
	newest *v1.CompositionRevision

	// fleet holds the members that use or select the target, in order, and members indexes them.
	fleet   []*Member
	members map[types.UID]*Member
	moves   map[types.UID]*v1alpha1.RolloutMove
	// stranded counts the other members that are behind the newest match of their selector.
	stranded int
}

func (d *decision) decide() {
	d.newest = d.Revisions.newest(func(*v1.CompositionRevision) bool { return true })
	// An unchecked revision must not make an earlier one the target, as after a restore.
	isChecked := d.newest != nil && revision.IsValidated(*d.newest)
	if isChecked {
		d.chooseTarget(d.newest.Name) // also for an invalid policy, because new XRs need the stable revision
		d.recordApproval()
		d.expireApproval()
	}
	switch {
	case d.Problem.Reason != "":
		d.report(v1alpha1.RolloutInvalid, d.Problem.Reason, "%s", d.Problem.Message)
		return
	case !isChecked:
		d.wait(v1alpha1.ReasonWaitingForRevision, "The newest revision of the Composition has not been checked yet")
		return
	}
	d.selectFleet()
	retry := d.Policy.Annotations[v1.AnnotationReconcileRequestedAt]
	retrying := retry != "" && retry != d.status.LastHandledReconcileAt
	d.status.LastHandledReconcileAt = cmp.Or(retry, d.status.LastHandledReconcileAt)
	d.chooseDirection(retrying)
	d.reviewMoves()
	if d.status.Returning == "" || d.back() {
		d.forward()
	}
	d.storeMoves()
}

func (d *decision) chooseDirection(retrying bool) {
	switch s := d.status; {
	case d.Policy.IsAborted():
		s.Returning = v1alpha1.ReasonAborted
	case s.Returning == v1alpha1.ReasonAborted, s.Returning == v1alpha1.ReasonRolledBack && retrying:
		s.Phase, s.Returning, s.Failed, s.Failures = "", "", 0, nil
		d.startStep(1)
	case retrying && s.Phase == v1alpha1.RolloutHalted:
		s.Phase, s.Failed, s.Failures = "", 0, nil
	}
}

// isAhead reports whether the member uses the revision of an unfinished or abandoned rollout.
func (d *decision) isAhead(m *Member) bool {
	stable := d.Revisions.Named(d.status.StableRevision)
	return !d.status.IsTargetStable() &&
		(m.Revision == d.status.TargetRevision || wasAbandoned(d.Policy, m.Revision) || stable != nil && isNewer(d.Revisions.Named(m.Revision), stable))
}

func (d *decision) finalStep() int { return len(d.spec.Steps) + 1 }

func (d *decision) startStep(step int) {
	d.status.Step, d.status.StepStartedAt, d.status.SoakStartedAt, d.status.ChangedInStep = step, d.timestamp(), nil, 0
}

func (d *decision) timestamp() *metav1.MicroTime { return &metav1.MicroTime{Time: d.now} }

// hasElapsed reports whether the duration has passed since start. If not, the plan wakes when it has.
func (d *decision) hasElapsed(start time.Time, duration time.Duration) bool {
	end := start.Add(duration)
	if end.After(d.now) && (d.plan.WakeAt.IsZero() || end.Before(d.plan.WakeAt)) {
		d.plan.WakeAt = end
	}
	return !end.After(d.now)
}

// isOverdue reports whether the progress deadline has passed since start.
func (d *decision) isOverdue(start time.Time) bool {
	return d.hasElapsed(start, d.spec.ProgressDeadline.Duration) && d.hasElapsed(d.Since, d.spec.ProgressDeadline.Duration)
}

func (d *decision) addHistory(phase v1alpha1.RolloutPhase) {
	s := d.status
	for i := 0; i <= len(s.History)-maxListed; {
		if d.needsRecord(s.History[i], s.History[i+1:]) {
			i++
		} else {
			s.History = slices.Delete(s.History, i, i+1)
		}
	}
	s.History = append(s.History, v1alpha1.RolloutRecord{
		Revision: s.TargetRevision, Phase: phase, StartedAt: *cmp.Or(s.StartedAt, d.timestamp()), EndedAt: *d.timestamp(),
		Updated: s.Updated, Failed: s.Failed,
	})
}

// needsRecord reports whether an old record marks where the unfinished rollouts begin, or keeps the
// policy from catching up on a revision again.
// The number of such records depends on the revisions that XRs select, not on the number of rollouts.
func (d *decision) needsRecord(r v1alpha1.RolloutRecord, later []v1alpha1.RolloutRecord) bool {
	if r.Phase == v1alpha1.RolloutComplete && len(unfinished(later)) == len(later) {
		return true
	}
	isLatest := !slices.ContainsFunc(later, func(l v1alpha1.RolloutRecord) bool { return l.Revision == r.Revision })
	return isLatest && slices.ContainsFunc(d.Members, func(m Member) bool { return d.selected(&m) == r.Revision })
}

// wait reports that the input is incomplete, unless the status already describes this target and
// spec. A restart therefore changes no status.
func (d *decision) wait(reason, message string) {
	if s := d.status; s.Phase == "" || s.Phase == v1alpha1.RolloutInvalid || s.ObservedGeneration != d.Policy.Generation {
		d.report(v1alpha1.RolloutProgressing, reason, "%s", message)
	}
}

// report sets the phase and the conditions.
func (d *decision) report(phase v1alpha1.RolloutPhase, reason, format string, args ...any) {
	message := fmt.Sprintf(format, args...)
	ready, progress := commonv1.False(commonv1.TypeReady, reason, message), commonv1.Reconciling(reason, message)
	accepted := commonv1.True(commonv1.TypeAccepted, commonv1.ReasonPolicyActive).WithMessage(strings.Join(Ineffective(d.Policy), ". "))
	switch {
	case phase == v1alpha1.RolloutComplete:
		ready, progress = commonv1.True(commonv1.TypeReady, reason).WithMessage(message), commonv1.Condition{}
	case phase.IsStalled():
		progress.Type = commonv1.TypeStalled
	}
	if phase == v1alpha1.RolloutInvalid {
		accepted = commonv1.False(commonv1.TypeAccepted, reason, message)
	}
	for _, c := range []*commonv1.Condition{&accepted, &ready, &progress} {
		c.ObservedGeneration, c.LastTransitionTime = d.Policy.Generation, metav1.NewTime(d.now)
	}
	d.status.Phase = phase
	d.status.SetConditions(accepted, ready)
	d.status.Observe(d.Policy.Generation, progress)
}

// command returns a plugin command for the policy, for use in messages.
func (d *decision) command(verb string) string {
	return fmt.Sprintf("'kubectl crosswatch rollout %s %s'", verb, d.Policy.Name)
}
