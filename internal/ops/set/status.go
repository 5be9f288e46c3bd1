// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package set

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/kube/event"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
)

// maxRunningRefs bounds the size of the owner's status.
const maxRunningRefs = 1000

type failureError struct {
	error

	reason string
}

func (e failureError) Unwrap() error { return e.error }

// Failure attaches the reason of the warning event that Commit records for err.
func Failure(reason string, err error) error { return failureError{err, reason} }

// SetCondition sets a condition for the owner's current generation.
func (s *Set) SetCondition(c commonv1.Condition) {
	s.status.SetConditions(c.WithObservedGeneration(s.owner.GetGeneration()))
}

// MarkScheduled advances status.lastScheduleTime to t. It never moves it back.
func (s *Set) MarkScheduled(t time.Time) {
	s.status.LastScheduleTime = later(s.status.LastScheduleTime, t)
}

func later(current *metav1.Time, t time.Time) *metav1.Time {
	if current == nil || t.After(current.Time) {
		return &metav1.Time{Time: t}
	}
	return current
}

func (s *Set) summarize() {
	var running []opsv1alpha1.RunningOperationRef
	for i := range s.operations {
		op := &s.operations[i]
		s.MarkScheduled(op.CreationTimestamp.Time)
		if c := op.Status.GetCondition(commonv1.TypeSucceeded); c.Status == corev1.ConditionTrue {
			s.status.LastSuccessfulTime = later(s.status.LastSuccessfulTime, c.LastTransitionTime.Time)
		}
		if op.IsActive() {
			running = append(running, opsv1alpha1.RunningOperationRef{Name: op.Name})
		}
	}
	slices.SortFunc(running, func(a, b opsv1alpha1.RunningOperationRef) int { return cmp.Compare(a.Name, b.Name) })
	s.status.RunningOperationRefs = running[:min(len(running), maxRunningRefs)]
}

// Commit ends a reconcile whose error, if any, is failure. It writes the status if that changed, and
// then prunes the history. In this order, no Operation is deleted before its times are stored.
//
// Commit returns only its own errors. If the owner is stale, it prunes nothing.
func (s *Set) Commit(ctx context.Context, failure error) error {
	s.summarize()
	s.setSynced(failure)
	if !equality.Semantic.DeepEqual(s.stored, s.owner) {
		if err := patch.ReplaceStatus(ctx, s.clients.Client, s.owner); err != nil {
			return err
		}
	}
	if s.IsPaused() {
		return nil
	}
	err := s.prune(ctx)
	s.warn(err)
	return err
}

func (s *Set) setSynced(failure error) {
	synced := commonv1.True(commonv1.TypeSynced, commonv1.ReasonReconcileSuccess)
	switch {
	case s.IsPaused():
		synced = commonv1.False(commonv1.TypeSynced, commonv1.ReasonReconcilePaused, "remove the annotation "+v1.AnnotationPaused+" to resume")
	case patch.IsStale(failure):
		return
	case failure != nil:
		synced = commonv1.False(commonv1.TypeSynced, commonv1.ReasonReconcileError, failure.Error())
	}
	if !synced.Same(s.status.GetCondition(commonv1.TypeSynced)) {
		s.warn(failure)
	}
	s.SetCondition(synced)
	s.reportProgress(synced)
}

// reportProgress summarizes the owner's conditions for kstatus. The results of its Operations do not
// count, and a pause keeps the result of a generation that was already observed.
func (s *Set) reportProgress(synced commonv1.Condition) {
	generation := s.owner.GetGeneration()
	var progress commonv1.Condition
	switch c := s.status.GetCondition(commonv1.TypeScheduling); {
	case s.IsPaused() && s.status.ObservedGeneration == generation:
		return
	case c.Reason == commonv1.ReasonScheduleInvalid && c.ObservedGeneration == generation:
		progress = commonv1.Stalled(c.Reason, c.Message)
	case synced.Status != corev1.ConditionTrue:
		progress = commonv1.Reconciling(synced.Reason, synced.Message)
	}
	s.status.Observe(generation, progress)
}

func (s *Set) warn(err error) {
	if failure, ok := errors.AsType[failureError](err); ok && !patch.IsStale(err) {
		event.Record(s.clients.Events, s.owner, corev1.EventTypeWarning, failure.reason, "Reconcile", err.Error())
	}
}
