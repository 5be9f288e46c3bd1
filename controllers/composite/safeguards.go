// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/event"
)

// +kubebuilder:rbac:groups=crosswatch.io,resources=deletionbudgets,verbs=get;list;watch
// +kubebuilder:rbac:groups=crosswatch.io,resources=deletionbudgets/status,verbs=update

// Reasons of the events about composed resources.
const (
	ReasonDeletionScheduled = "DeletionScheduled"
	ReasonResourceDeleted   = "ResourceDeleted"
	ReasonResourceAdopted   = "ResourceAdopted"
)

// unconfirmedRetryDelay is the time between attempts to confirm a deletion. No event announces that
// a watch has reconnected.
const unconfirmedRetryDelay = 2 * time.Second

// deletionScope holds the state of the deletion safeguards in one reconcile.
type deletionScope struct {
	queue *deletion.Queue
	grace time.Duration // set by prepareDeletions

	// The remaining fields are set by AdmitDeletions.
	confirming bool               // the pipeline now runs without the response cache
	checked    []dependency.Input // the inputs whose caches have caught up in this reconcile
	decided    bool
	held       []string // the objects that the budget holds
	stalled    string   // the message about the deletions that a watch holds
	policy     policyHold
	deadline   time.Time
	err        error // of the budget
}

// deletionTrigger describes the event that enqueued the XR. It is zero if there is none.
func (s *scope) deletionTrigger() deletion.Trigger {
	if s.trigger == nil {
		return deletion.Trigger{}
	}
	const prefix = "a change to "
	return deletion.Trigger{Log: prefix + s.trigger.String(), Event: prefix + s.trigger.Describe(s.key.Namespace), OnXR: s.isTriggeredByXR()}
}

func (s *scope) isTriggeredByXR() bool {
	return s.trigger.Object == s.key && s.trigger.Kind == s.before.GroupVersionKind()
}

// prepareDeletions reads the grace period. It follows initialize, whose write is not a user's edit.
func (s *scope) prepareDeletions(context.Context) (err error) {
	if s.written.object {
		s.deletions.queue.SetBaseline(s.xr)
	}
	if s.deletions.grace, err = v1.DeletionGracePeriod(s.revision.Annotations, s.config.DeletionGracePeriod); err != nil {
		s.handle.MarkTracked()
		return fmt.Errorf("cannot use Composition %q: %w", s.composition, err)
	}
	return nil
}

// AdmitDeletions implements composer.DeletionGate with the one rule for deleting a composed resource.
// The resource waits for the grace period. The caches are then checked against the API server, and a
// pipeline run that follows the check, without the response cache, must still not desire it.
func (s *scope) AdmitDeletions(ctx context.Context, undesired []*render.Observation, inputs []dependency.Input) ([]*render.Observation, error) {
	d := &s.deletions
	d.queue.Update(uidsOf(undesired), s.revision.Name, inputs)
	s.reportScheduled(ctx, undesired)

	due := slices.DeleteFunc(s.holdRequired(undesired), func(o *render.Observation) bool {
		return !d.queue.IsDue(ctx, o.Object.GetUID(), d.grace)
	})
	confirmed, err := s.confirmDeletions(ctx, due, inputs)
	if err != nil {
		return nil, err
	}
	var allowed []types.UID
	if confirmed {
		allowed, d.err = d.queue.Charge(ctx, uidsOf(due))
	}

	d.decided, d.deadline = true, d.queue.Deadline(d.grace)
	if len(due) > 0 && !confirmed || d.policy.starting {
		d.deadline = s.config.Clock.Now().Add(unconfirmedRetryDelay)
	}
	for _, o := range undesired {
		if d.queue.Get(o.Object.GetUID()).Held {
			d.held = append(d.held, o.Ref.String())
		}
	}
	return slices.DeleteFunc(due, func(o *render.Observation) bool { return !slices.Contains(allowed, o.Object.GetUID()) }), nil
}

func uidsOf(objects []*render.Observation) []types.UID {
	uids := make([]types.UID, len(objects))
	for i, o := range objects {
		uids[i] = o.Object.GetUID()
	}
	return uids
}

func (s *scope) reportScheduled(ctx context.Context, undesired []*render.Observation) {
	d := &s.deletions
	var scheduled []string
	var trigger deletion.Trigger
	for _, o := range undesired {
		if p := d.queue.Get(o.Object.GetUID()); p.New && !p.Held && d.grace > 0 {
			scheduled, trigger = append(scheduled, o.Ref.String()), p.Trigger
		}
	}
	if len(scheduled) > 0 {
		log.FromContext(ctx).Info("Scheduled the deletion of composed resources", "objects", scheduled, "gracePeriod", d.grace.String(), "trigger", trigger.Log)
		s.event(corev1.EventTypeNormal, ReasonDeletionScheduled,
			fmt.Sprintf("Resources are no longer desired because of %s, and are due for deletion in %s: %s", trigger.Event, d.grace, joinNames(scheduled)))
	}
}

// finishDeletions tells the queue about the XR's own writes, and returns the budget's error.
func (s *scope) finishDeletions() error {
	for _, write := range s.out.Wrote {
		s.deletions.queue.ForgetInput(composer.InputOf(write.Reference, ""))
	}
	if err := s.deletions.err; err != nil {
		return fmt.Errorf("cannot delete the resources that are no longer desired: %w", err)
	}
	return nil
}

// interruptUndecided keeps the time in which the XR is paused or its pipeline fails from counting as
// grace period. Conflicts and busy functions are exempt, so that load cannot starve a deletion.
func (s *scope) interruptUndecided(o outcome) {
	if !s.deletions.decided && (!o.isAborted() || isWaitingForFirstRevision(o.err)) {
		s.deletions.queue.Interrupt()
	}
}

// reportDeletionsAndAdoptions is independent of recordEvents: these writes are not repeated, so
// they must be reported even if the reconcile ends in a conflict.
func (s *scope) reportDeletionsAndAdoptions(ctx context.Context) {
	for _, o := range s.out.Deleted {
		trigger := cmp.Or(s.deletions.queue.Get(o.Object.GetUID()).Trigger, deletion.XRDeleted)
		log.FromContext(ctx).Info("Deleted a composed resource", "resource", o.Name, "object", o.Ref.String(), "trigger", trigger.Log)
		s.event(corev1.EventTypeNormal, ReasonResourceDeleted,
			fmt.Sprintf("Deleted %s (resource %q), which is no longer desired because of %s", o.Ref, o.Name, trigger.Event))
	}
	for _, ref := range s.out.Adopted {
		log.FromContext(ctx).Info("Adopted an existing object", "object", ref.String())
		s.event(corev1.EventTypeWarning, ReasonResourceAdopted,
			fmt.Sprintf("Adopted the existing %s, which has the name of a desired resource. It will be deleted with the XR.", ref))
	}
}

// safeguardConditions returns DeletionsHeld and ResourcesSuperseded, if they apply. An incomplete
// pipeline leaves them unchanged.
func (s *scope) safeguardConditions(previous []commonv1.Condition) []commonv1.Condition {
	var conditions []commonv1.Condition
	for _, c := range []*commonv1.Condition{s.heldCondition(previous), s.supersededCondition(previous)} {
		if c != nil {
			conditions = append(conditions, *c)
		}
	}
	return conditions
}

// isSafeguardCondition reports whether the condition is present only while it needs attention.
func isSafeguardCondition(c commonv1.Condition) bool {
	return c.Type == commonv1.TypeDeletionsHeld || c.Type == commonv1.TypeResourcesSuperseded || c.Type == commonv1.TypeClaimMissing
}

// heldCondition gives the budget's reason precedence, because a restarted operator derives the
// budget's hold from it.
func (s *scope) heldCondition(previous []commonv1.Condition) *commonv1.Condition {
	d := &s.deletions
	if !d.decided {
		return findCondition(previous, commonv1.TypeDeletionsHeld)
	}
	var reasons, messages []string
	if len(d.held) > 0 {
		slices.Sort(d.held)
		reasons, messages = append(reasons, commonv1.ReasonBudgetExceeded), append(messages, fmt.Sprintf(
			"DeletionBudget %q is exceeded. An administrator must revert the change or approve the deletion of %s", s.config.Definition, joinNames(d.held)))
	}
	if len(s.kept) > 0 {
		reasons, messages = append(reasons, commonv1.ReasonCompositionReselected), append(messages, s.keptMessage())
	}
	if d.policy.reason != "" {
		reasons, messages = append(reasons, d.policy.reason), append(messages, d.policy.messages()...)
	}
	if d.stalled != "" {
		reasons, messages = append(reasons, commonv1.ReasonWatchNotCurrent), append(messages, d.stalled)
	}
	if message := withheldMessage(s.out); message != "" {
		reasons, messages = append(reasons, commonv1.ReasonMatchesWithheld), append(messages, message)
	}
	if len(reasons) == 0 {
		return nil
	}
	c := commonv1.True(commonv1.TypeDeletionsHeld, reasons[0])
	c.Message = event.Truncate(strings.Join(messages, ". "), maxMessage)
	return &c
}

// withheldMessage is empty unless withheld matches hold deletions.
func withheldMessage(out composer.Output) string {
	switch {
	case len(out.Withheld) > 0:
		return "The XR deletes no composed resource while a function lacks its input: " + strings.Join(out.Withheld, "; ")
	case len(out.Inherited) > 0:
		return fmt.Sprintf("The XR keeps %s, which the pipeline does not desire, possibly because "+
			"a requirement's matches in other namespaces were withheld. Delete them by hand if they are obsolete. "+
			"Otherwise declare the requirement in the Composition or, only if all tenants may read all such objects, allow it in a WatchPolicy",
			joinNames(out.Inherited))
	}
	return ""
}

func (s *scope) supersededCondition(previous []commonv1.Condition) *commonv1.Condition {
	if !s.out.Complete {
		return findCondition(previous, commonv1.TypeResourcesSuperseded)
	}
	if len(s.out.Superseded) == 0 {
		return nil
	}
	c := commonv1.True(commonv1.TypeResourcesSuperseded, commonv1.ReasonResourceNameReused)
	c.Message = supersededMessage(s.out.Superseded)
	return &c
}

func supersededMessage(refs []dependency.Reference) string {
	names := make([]string, len(refs))
	for i, ref := range refs {
		names[i] = ref.String()
	}
	slices.Sort(names)
	return fmt.Sprintf("The pipeline desires another object under the resource name of %s. The XR keeps the old object until the XR is deleted. "+
		"If the change is intended, delete the old object by hand, but first orphan its external resource if the new object uses it too", joinNames(names))
}

// releaseHold ends the hold of the XRD's budget once no XR has a held deletion.
func (r *Reconciler) releaseHold(ctx context.Context) error {
	total, _ := r.controller.Counts()
	return r.config.Deletions.ReleaseHold(ctx, total)
}
