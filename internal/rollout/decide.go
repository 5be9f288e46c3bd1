// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr/revision"
)

const (
	// maxListed limits the lists in the status that only inform.
	maxListed = 10
	// pollDelay is the time between checks for a reconcile, which causes no event if it changes nothing.
	pollDelay = 200 * time.Millisecond
)

// Input is the state from which Decide plans.
type Input struct {
	// Policy must have the schema's defaults.
	Policy  *v1alpha1.RolloutPolicy
	Problem Problem
	// Predecessor is an older policy of the same Composition, or nil.
	Predecessor *v1alpha1.RolloutPolicy
	Revisions   Revisions
	// Newest is nil unless the newest revision has the present content of the Composition. An earlier one
	// must not become the target because a later one has vanished.
	Newest *v1.CompositionRevision
	// Members are sorted by namespace and name, which is the order in which they move.
	Members []Member
	// Namespaces holds the labels of each namespace. Only namespace selectors need it.
	Namespaces map[string]labels.Set
	Previews   map[Subject]Preview
	// GracePeriod is the time that the other parts of a release have to arrive.
	GracePeriod time.Duration
	// Since is when Converged became true for the caller. Earlier time counts toward no settling or deadline.
	Since time.Time
	// Converged is true once the consumers are known.
	Converged bool
	// NextID is the ID of the next rollout.
	NextID string
}

// A Plan is the result of Decide.
type Plan struct {
	// Status is the status to store.
	Status v1alpha1.RolloutPolicyStatus
	// Previews lists the previews that the rollout needs next.
	Previews []Subject
	// HoldsBack is true if an XR could switch to other content without the policy.
	HoldsBack bool
	// WakeAt is when the plan changes without a change of the input, or zero.
	WakeAt time.Time
}

// Decide advances a rollout as far as the input allows.
func Decide(now time.Time, in Input) Plan {
	in.Policy = in.Policy.DeepCopy()
	d := &decision{
		Input: in, spec: &in.Policy.Spec, status: &in.Policy.Status, now: now.Truncate(time.Microsecond),
		members: map[types.UID]*member{}, contents: map[string]string{},
		deletions: totals{sets.New[types.UID](), map[v1alpha1.RolloutDeletion]v1alpha1.RolloutDeletion{}},
	}
	d.decide()
	d.plan.Status = *d.status
	return d.plan
}

// decision holds the state of one call to Decide. spec and status belong to its copy of the policy.
type decision struct {
	Input

	spec     *v1alpha1.RolloutPolicySpec
	status   *v1alpha1.RolloutPolicyStatus
	now      time.Time
	plan     Plan
	contents map[string]string // caches contentOf

	// all holds the members that are not being deleted, in order, and members indexes them. fleet holds
	// those that the current rollout concerns.
	all, fleet []*member
	members    map[types.UID]*member
	// departed holds the moves of XRs that failed, and are no longer members.
	departed []v1alpha1.RolloutMove
	// stuck describes the members that cannot return from a revision other than the target.
	stuck     []v1alpha1.RolloutFailure
	deletions totals
}

// A member adds what one decision knows to a Member.
type member struct {
	*Member

	// selected is the revision that the XR would use without the policy, and wanted is its content.
	// content is that of the XR's own revision.
	selected, wanted, content string
	excluded                  bool
	// differs is true if a preview of the selected revision shows a change. Even a revision with the same content
	// can cause one, because a function can read its name.
	differs bool

	// These are set by route. returns is the reason for which the XR must go back, or "".
	moved, inFleet bool
	returns        string

	move *v1alpha1.RolloutMove // may be nil
	trial
}

func (m *member) isBehind() bool { return m.content != m.wanted || m.differs }

func (d *decision) decide() {
	isChecked := d.Newest != nil && revision.IsValidated(*d.Newest)
	if d.Predecessor != nil {
		own := d.status.ObservedStatus
		*d.status = inheritance(&d.Predecessor.Status)
		d.status.ObservedStatus = own
		d.status.LastHandledReconcileAt = d.resumeToken()
	} else {
		d.loadMembers()
		if isChecked {
			d.chooseTarget() // also for an invalid policy, because new XRs need the stable revision
		}
	}
	switch reason := d.Problem.Reason; {
	case reason == commonv1.ReasonInvalidPolicy, reason == v1alpha1.ReasonConflictingPolicy:
		d.report(v1alpha1.RolloutInvalid, reason, "%s", d.Problem.Message)
	case reason != "":
		d.report(v1alpha1.RolloutWaiting, reason, "%s", d.Problem.Message)
	case !isChecked:
		d.wait(v1alpha1.ReasonWaitingForRevision, "The newest revision of the Composition has not been checked yet")
	default:
		d.advance()
	}
	d.reportAcceptance()
}

func (d *decision) advance() {
	d.route()
	if d.isOnlyRelabel() {
		d.prove()
		d.route()
	}
	d.reviewMoves()
	d.countStarted()
	if d.status.MixedFleet {
		d.report(v1alpha1.RolloutHalted, v1alpha1.ReasonMixedFleet,
			"The policy had no status, and found XRs on different revisions. To take %q as stable and roll out %q, run %s",
			d.status.StableRevision, d.status.TargetRevision, d.command("resume"))
	} else if !d.back() {
		d.forward()
	}
	d.storeMoves()
}

func (d *decision) loadMembers() {
	for i := range d.Members {
		m := &member{Member: &d.Members[i], selected: d.Revisions.SelectedBy(&d.Members[i])}
		m.content = cmp.Or(d.contentOf(m.Revision), m.Record.Content, m.Revision)
		m.excluded = d.Policy.Excludes(m.Tenant)
		m.wanted = cmp.Or(d.contentOf(m.selected), m.content)
		preview := d.Previews[Subject{m.UID, m.selected}]
		m.differs = m.Revision != m.selected && d.isConclusive(m, preview) && preview.Verdict != Unchanged && preview.Verdict != Broken
		// The Composition may return with the revision that it had.
		mayBeBehind := d.status.Behind > 0 || d.Problem.Reason == ""
		awaitsNewest := d.Newest == nil && mayBeBehind
		if m.isBehind() || m.awaitsRelabel() || awaitsNewest {
			d.plan.HoldsBack = true
		}
		if !m.Deleting {
			d.all = append(d.all, m)
			d.members[m.UID] = m
		}
	}
}

// contentOf returns the content of a revision that exists or that the status describes, or "". It
// caches its first result for each name, so later changes to the status do not affect it.
func (d *decision) contentOf(name string) string {
	content, known := d.contents[name]
	if known {
		return content
	}
	r := d.Revisions.Named(name)
	listed := d.status.Unproven(name)
	switch {
	case r != nil:
		content = ContentOf(r)
	case listed != nil:
		content = listed.Content
	case name == d.status.StableRevision:
		content = d.status.StableContent
	}
	d.contents[name] = content
	return content
}

func (d *decision) finalStep() int { return len(d.spec.Steps) + 1 }

func (d *decision) startStep(step int) {
	s := d.status
	s.Step = step
	s.StepStartedAt = d.timestamp()
	s.SoakStartedAt = nil
	s.ChangedInStep = 0
	s.ConsumersPassed = false
}

// approval returns the current approval, with the parts that Full implies.
func (d *decision) approval() v1alpha1.RolloutApproval {
	a := d.Policy.CurrentApproval()
	if a.Full {
		a.Step = d.finalStep()
		a.AllowUnhealthy = true
	}
	return a
}

func (d *decision) timestamp() *metav1.MicroTime { return &metav1.MicroTime{Time: d.now} }

// hasElapsed reports whether the duration has passed since start. If not, the plan wakes when it has.
func (d *decision) hasElapsed(start time.Time, duration time.Duration) bool {
	end := start.Add(duration)
	if !end.After(d.now) {
		return true
	}
	d.wakeAt(end)
	return false
}

// wakeAt requests another decision no later than the given time.
func (d *decision) wakeAt(at time.Time) {
	if d.plan.WakeAt.IsZero() || at.Before(d.plan.WakeAt) {
		d.plan.WakeAt = at
	}
}

// poll requests another decision after pollDelay.
func (d *decision) poll() { d.wakeAt(d.now.Add(pollDelay)) }

// deadline returns when the progress deadline ends, if it starts at the given time.
func (d *decision) deadline(start time.Time) time.Time {
	return latest(start, d.Since).Add(d.spec.ProgressDeadline.Duration)
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }

// timeOf returns the zero time for nil.
func timeOf(t *metav1.MicroTime) time.Time { return ptr.Deref(t, metav1.MicroTime{}).Time }

// wait reports that the input is incomplete, unless the status already describes this rollout and
// spec. A restart therefore changes no status.
func (d *decision) wait(reason, message string) {
	s := d.status
	if s.Phase == "" || s.Phase == v1alpha1.RolloutInvalid || s.Phase == v1alpha1.RolloutWaiting || s.ObservedGeneration != d.Policy.Generation {
		d.report(v1alpha1.RolloutProgressing, reason, "%s", message)
	}
}

// report sets the phase and the RolledOut condition.
func (d *decision) report(phase v1alpha1.RolloutPhase, reason, format string, args ...any) {
	c := commonv1.False(v1alpha1.TypeRolledOut, reason, fmt.Sprintf(format, args...))
	d.status.Phase = phase
	if phase == v1alpha1.RolloutComplete {
		c.Status = corev1.ConditionTrue
	}
	d.status.Awaited = nil
	d.status.SetConditions(d.stamped(c))
}

// reportAcceptance sets what kstatus reads. Only an invalid spec is stalled. The sync that renames a
// policy has to prune the old one, so a conflict must not fail it.
func (d *decision) reportAcceptance() {
	notes := Ineffective(d.Policy)
	if d.Policy.DeletionTimestamp != nil {
		notes = append(notes, "The policy is deleted, but stays in force while XRs have yet to move. "+deletionHint(d.Policy))
	}
	accepted := commonv1.True(commonv1.TypeAccepted, commonv1.ReasonPolicyActive).WithMessage(strings.Join(notes, ". "))
	stalled := commonv1.Condition{}
	if d.status.Phase == v1alpha1.RolloutInvalid {
		accepted = commonv1.False(commonv1.TypeAccepted, d.Problem.Reason, d.Problem.Message)
	}
	if d.Problem.Reason == commonv1.ReasonInvalidPolicy {
		stalled = commonv1.True(commonv1.TypeStalled, d.Problem.Reason).WithMessage(d.Problem.Message)
	}
	d.status.SetConditions(d.stamped(accepted))
	d.status.Observe(d.Policy.Generation, d.stamped(stalled))
}

// deletionHint returns a sentence with the ways to end the deletion of a policy whose XRs have yet to move.
func deletionHint(p *v1alpha1.RolloutPolicy) string {
	return fmt.Sprintf("Finish or revert the rollout, create another policy, or move all XRs at once with: "+
		`kubectl patch rolloutpolicy %s --type=merge -p '{"metadata":{"finalizers":null}}'`, p.Name)
}

func (d *decision) stamped(c commonv1.Condition) commonv1.Condition {
	c.ObservedGeneration = d.Policy.Generation
	c.LastTransitionTime = metav1.NewTime(d.now)
	return c
}

// command returns a plugin command for the policy, for use in messages.
func (d *decision) command(verb string) string {
	return fmt.Sprintf("'kubectl crosswatch rollout %s %s'", verb, d.Policy.Name)
}
