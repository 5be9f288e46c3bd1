// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/deletion"
	"github.com/crosswatch-io/crosswatch/internal/render"
)

// +kubebuilder:rbac:groups=crosswatch.io,resources=deletionbudgets,verbs=get;list;watch
// +kubebuilder:rbac:groups=crosswatch.io,resources=deletionbudgets/status,verbs=update

// Reasons of the events about composed resources.
const (
	ReasonDeletionScheduled = "DeletionScheduled"
	ReasonResourceDeleted   = "ResourceDeleted"
	ReasonResourceAdopted   = "ResourceAdopted"
)

// deletionScope holds the state of the deletion safeguards in one reconcile.
type deletionScope struct {
	queue *deletion.Queue
	grace time.Duration // set by prepareDeletions

	// The remaining fields are set by AdmitDeletions.
	decided  bool
	held     []string
	deadline time.Time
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
	if s.wroteXR {
		s.deletions.queue.SetBaseline(s.xr)
	}
	if s.deletions.grace, err = v1.DeletionGracePeriod(s.revision.Annotations, s.config.DeletionGracePeriod); err != nil {
		s.handle.MarkTracked()
		return fmt.Errorf("cannot use Composition %q: %w", s.composition, err)
	}
	return nil
}

// AdmitDeletions implements composer.DeletionGate.
func (s *scope) AdmitDeletions(ctx context.Context, undesired []*render.Observation) (allowed []*render.Observation, err error) {
	d := &s.deletions
	uids := make([]types.UID, len(undesired))
	for i, o := range undesired {
		uids[i] = o.Object.GetUID()
	}
	err = d.queue.Admit(ctx, uids, s.revision.Name, d.grace)
	d.decided, d.deadline = true, d.queue.Deadline(d.grace)

	var scheduled []string
	var trigger deletion.Trigger
	for _, o := range undesired {
		switch p := d.queue.Get(o.Object.GetUID()); {
		case p.Allowed:
			allowed = append(allowed, o)
		case p.Held:
			d.held = append(d.held, o.Ref.String())
		case p.New && !d.deadline.IsZero():
			scheduled, trigger = append(scheduled, o.Ref.String()), p.Trigger
		}
	}
	if len(scheduled) > 0 {
		log.FromContext(ctx).Info("Scheduled the deletion of composed resources", "objects", scheduled, "gracePeriod", d.grace.String(), "trigger", trigger.Log)
		s.event(corev1.EventTypeNormal, ReasonDeletionScheduled,
			fmt.Sprintf("Resources are no longer desired because of %s, and are due for deletion in %s: %s", trigger.Event, d.grace, joinNames(scheduled)))
	}
	return allowed, err
}

// reportDeletionsAndAdoptions is independent of recordEvents: these writes are not repeated, so
// they must be reported even if the reconcile ends in a conflict.
func (s *scope) reportDeletionsAndAdoptions(ctx context.Context) {
	for _, o := range s.out.Deleted {
		trigger := s.deletions.queue.Get(o.Object.GetUID()).Trigger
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

// heldCondition returns the DeletionsHeld condition, or nil if no deletion is held. An incomplete
// pipeline leaves it unchanged.
func (s *scope) heldCondition(previous []commonv1.Condition) *commonv1.Condition {
	if !s.deletions.decided {
		return findCondition(previous, commonv1.TypeDeletionsHeld)
	}
	if len(s.deletions.held) == 0 {
		return nil
	}
	slices.Sort(s.deletions.held)
	c := commonv1.True(commonv1.TypeDeletionsHeld, commonv1.ReasonBudgetExceeded)
	c.Message = fmt.Sprintf("DeletionBudget %q is exceeded. An administrator must revert the change or approve the deletion of %s",
		s.config.Definition, joinNames(s.deletions.held))
	return &c
}

// releaseHold ends the hold of the XRD's budget once no XR has a held deletion.
func (r *Reconciler) releaseHold(ctx context.Context) error {
	total, _ := r.controller.Counts()
	return r.config.Deletions.ReleaseHold(ctx, total)
}
