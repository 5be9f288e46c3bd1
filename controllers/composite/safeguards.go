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

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/event"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// Reasons of the events about composed resources.
const (
	ReasonDeletionScheduled   = "DeletionScheduled"
	ReasonResourceDeleted     = "ResourceDeleted"
	ReasonResourceAdopted     = "ResourceAdopted"
	ReasonExternalNameChanged = "ExternalNameChanged"
)

// unconfirmedRetryDelay is the time between attempts to confirm a deletion. No event announces that
// a watch has reconnected.
const unconfirmedRetryDelay = 2 * time.Second

// unknownRetryDelay is the time between attempts to read the objects below or beside an undesired one. A
// kind that the operator cannot list has no watch that could enqueue the XR.
const unknownRetryDelay = 15 * time.Second

// deletionScope holds the state of the deletion safeguards in one reconcile.
type deletionScope struct {
	queue *deletion.Queue
	grace time.Duration // set by prepareDeletions

	// checked holds the inputs whose caches have caught up in this reconcile. Once it is set, the pipeline
	// runs without the response cache.
	checked sets.Set[dependency.Input]
	// endDelayed explains why a watch delays the end of a teardown.
	endDelayed string
	deadline   time.Time
}

// retryIn schedules a reconcile for a change that no event announces.
func (s *scope) retryIn(delay time.Duration) { s.retryAt(s.config.Clock.Now().Add(delay)) }

func (s *scope) retryAt(at time.Time) {
	if d := &s.deletions; d.deadline.IsZero() || at.Before(d.deadline) {
		d.deadline = at
	}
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

// ProtectionRules implements composer.DeletionGate.
func (p *phases) ProtectionRules(ctx context.Context) (*protect.Rules, error) {
	var all v1alpha1.ProtectionPolicyList
	if err := p.deps.Client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list ProtectionPolicies: %w", err)
	}
	p.protections = all.Items
	return protect.NewRules(all.Items), nil
}

// PendingDefinitions implements composer.DeletionGate.
func (p *phases) PendingDefinitions(ctx context.Context) (map[schema.GroupKind]string, error) {
	var all v1.CompositeResourceDefinitionList
	if err := p.deps.Client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list CompositeResourceDefinitions: %w", err)
	}
	pending := map[schema.GroupKind]string{}
	for i := range all.Items {
		d := &all.Items[i]
		if d.Name == p.definition.Name {
			d = p.definition // The pipeline ran under this version, which a preview may have proposed.
		}
		if d.HasPendingChange() {
			for _, k := range xcrd.KindsOf(d) {
				pending[k.GroupVersionKind().GroupKind()] = d.Name
			}
		}
	}
	return pending, nil
}

// GracePeriodOf implements composer.DeletionGate. An XR whose revision is missing or invalid omits nothing.
func (p *phases) GracePeriodOf(ctx context.Context, revision string) time.Duration {
	r := &v1.CompositionRevision{}
	if p.deps.Client.Get(ctx, client.ObjectKey{Name: revision}, r, client.UnsafeDisableDeepCopy) != nil {
		return 0
	}
	grace, _ := v1.DeletionGracePeriod(r.Annotations, p.deps.DeletionGracePeriod)
	return grace
}

// DecideDeletions implements composer.DeletionGate. Whether the inputs are current is the only fact that
// costs requests, so it is established last, for the objects that nothing else holds.
func (s *scope) DecideDeletions(ctx context.Context, undesired []*render.Observation, facts deletion.Input, inputs []dependency.Input) (deletion.Decision, error) {
	s.addGracePeriods(facts.Candidates)
	facts.Now, facts.Window = s.config.Clock.Now(), max(facts.Window, s.deletions.grace)
	decision := s.decideOnRecords(facts)
	s.restartReleased(decision)
	s.reportScheduled(ctx, undesired, decision.Verdicts)

	var due []types.UID
	for i, v := range decision.Verdicts {
		if v.IsDue() {
			due = append(due, undesired[i].Object.GetUID())
		}
	}
	if len(due) > 0 {
		confirmed, lag, err := s.confirm(ctx, s.deletions.queue, due, inputs)
		if err != nil {
			return deletion.Decision{}, err
		}
		for i, v := range decision.Verdicts {
			if c := &facts.Candidates[i]; v.IsDue() {
				c.InGracePeriod, c.Incomplete = !confirmed, lag
			}
		}
		decision = deletion.Decide(facts)
	}
	s.deletions.queue.Record(decision)
	return decision, nil
}

// addGracePeriods starts the grace period of each candidate whose omission follows from complete inputs.
func (s *scope) addGracePeriods(candidates []deletion.Candidate) {
	d := &s.deletions
	var omitted []types.UID
	for _, c := range candidates {
		if c.Incomplete == "" {
			omitted = append(omitted, c.Objects[0].UID)
		}
	}
	d.queue.Update(omitted, s.revision.Name)
	if end := d.queue.Deadline(d.grace); !end.IsZero() {
		s.retryAt(end)
	}
	for i, c := range candidates {
		if candidates[i].InGracePeriod = d.queue.InGracePeriod(c.Objects[0].UID, d.grace); c.Unknown != "" {
			s.retryIn(unknownRetryDelay)
		}
		if c.Incomplete != "" && !s.before.HasCondition(commonv1.TypeDeletionsHeld) {
			s.retryIn(unconfirmedRetryDelay) // heldHandler misses the XR until the cache has its condition.
		}
	}
}

// restartReleased gives a revert time to reach the resources that were held with a protected one.
func (s *scope) restartReleased(decision deletion.Decision) {
	for _, v := range decision.Verdicts {
		if v.Released {
			s.deletions.queue.Restart(v.Resources[0].UID)
			s.retryIn(max(s.deletions.grace, minRequeueDelay))
		}
	}
}

func (s *scope) reportScheduled(ctx context.Context, undesired []*render.Observation, verdicts []deletion.Verdict) {
	d := &s.deletions
	var scheduled []string
	var trigger deletion.Trigger
	for i, o := range undesired {
		if p := d.queue.Get(o.Object.GetUID()); p.New && !verdicts[i].IsHeld() && d.grace > 0 {
			scheduled, trigger = append(scheduled, o.Ref.String()), p.Trigger
		}
	}
	if len(scheduled) > 0 {
		log.FromContext(ctx).Info("Scheduled the deletion of composed resources", "objects", scheduled, "gracePeriod", d.grace.String(), "trigger", trigger.Log)
		s.event(corev1.EventTypeNormal, ReasonDeletionScheduled,
			fmt.Sprintf("Resources are no longer desired because of %s, and are due for deletion in %s: %s", trigger.Event, d.grace, joinNames(scheduled)))
	}
}

// interruptUndecided keeps the time in which the XR is paused or its pipeline fails from counting as
// grace period. Conflicts and busy functions are exempt, so that load cannot starve a deletion.
func (s *scope) interruptUndecided(o outcome) {
	if s.out.Decision == nil && (!o.isAborted() || isWaitingForFirstRevision(o.err)) {
		s.deletions.queue.Interrupt()
		s.state.updates = nil
	}
}

// reportDeletionsAndAdoptions is independent of recordEvents: these writes are not repeated, so
// they must be reported even if the reconcile ends in a conflict.
func (s *scope) reportDeletionsAndAdoptions(ctx context.Context) {
	for _, o := range s.out.Deleted {
		trigger := cmp.Or(s.deletions.queue.Get(o.Object.GetUID()).Trigger, deletion.XRDeleted)
		log.FromContext(ctx).Info("Deleted a composed resource", "resource", o.Name, "object", o.Ref.String(), "trigger", trigger.Log)
		note := fmt.Sprintf("Deleted %s (resource %q), which is no longer desired because of %s", o.Ref, o.Name, trigger.Event)
		if protect.Orphans(o.Object) {
			note += ". Its external resource stays"
		}
		s.event(corev1.EventTypeNormal, ReasonResourceDeleted, note)
	}
	for _, message := range s.out.Abandoned {
		s.event(corev1.EventTypeWarning, ReasonExternalNameChanged, message)
	}
	for _, ref := range s.out.Adopted {
		log.FromContext(ctx).Info("Adopted an existing object", "object", ref.String())
		s.event(corev1.EventTypeWarning, ReasonResourceAdopted,
			fmt.Sprintf("Adopted the existing %s, which has the name of a desired resource. It will be deleted with the XR.", ref))
	}
}

// isSafeguardCondition reports whether the condition is present only while it needs attention.
func isSafeguardCondition(c commonv1.Condition) bool {
	return c.Type == commonv1.TypeDeletionsHeld || c.Type == commonv1.TypeClaimMissing
}

// heldCondition reports the XR's own held deletions, followed by those of the XRs below it. It returns nil
// if there are none. An incomplete pipeline leaves the condition unchanged.
func (s *scope) heldCondition(previous []commonv1.Condition) *commonv1.Condition {
	decision := s.out.Decision
	if decision == nil {
		return findCondition(previous, commonv1.TypeDeletionsHeld)
	}
	reason, messages := decision.Reason(), holdCauses(s.out)
	if s.deletions.endDelayed != "" {
		messages = append(messages, "The deletion of the XR waits because "+s.deletions.endDelayed)
	}
	if len(messages) > 0 {
		reason = cmp.Or(reason, commonv1.ReasonInputsIncomplete)
	}
	if decision.Hold != nil {
		messages = slices.Concat([]string{decision.Instructions()}, s.out.Unmoved, messages)
	}
	for _, nested := range s.out.Nested {
		c := findCondition(nested.Conditions(), commonv1.TypeDeletionsHeld)
		reason, messages = cmp.Or(reason, c.Reason), append(messages, fmt.Sprintf("At %s: %s", xr.IDOf(nested.Unstructured), c.Message))
	}
	if reason == "" {
		return nil
	}
	return new(commonv1.True(commonv1.TypeDeletionsHeld, reason).WithMessage(event.Truncate(strings.Join(messages, ". "), maxMessage)))
}

// holds returns the value of status.deletionHolds. An incomplete pipeline leaves it unchanged.
func (s *scope) holds() (holds []xr.Hold) {
	if s.out.Decision == nil && s.before.IsDeleting() {
		return nil
	}
	if s.out.Decision == nil {
		return s.xr.Holds()
	}
	if own := s.out.Decision.Hold; own != nil {
		holds = append(holds, *own)
	}
	listed := 0
	for _, nested := range s.out.Nested {
		for _, hold := range nested.Holds() {
			if listed += len(hold.Resources); listed <= deletion.MaxListed {
				holds = append(holds, hold)
			}
		}
	}
	return holds
}

// holdCauses explains the holds that no confirmation ends. It reports withheld matches even if no
// resource is undesired.
func holdCauses(out composer.Output) (messages []string) {
	if out.Decision == nil {
		return nil
	}
	if len(out.Withheld) > 0 {
		messages = append(messages, "The XR deletes no composed resource while a function lacks its input: "+strings.Join(out.Withheld, "; "))
	}
	return append(messages, out.Decision.Causes()...)
}
