// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// ReasonDeletionPolicyIgnored is the reason of the warning about a deletion that bypasses the policy.
const ReasonDeletionPolicyIgnored = "DeletionPolicyIgnored"

// inUseRetryDelay is the time until a denied deletion is retried. The end of another XR's requirement
// is no event for this XR, and a WatchPolicy can ignore the removal of the in-use label.
const inUseRetryDelay = time.Minute

// reconcileTeardown follows the policy that a deleting XR has recorded, and then removes the finalizer.
func (s *scope) reconcileTeardown(ctx context.Context) outcome {
	if s.xr.DeletionPolicy() != "" && s.state.finalizedVersion != s.xr.GetResourceVersion() {
		err := s.tearDown(ctx)
		if s.out.InUse {
			s.retryIn(inUseRetryDelay)
		}
		if err != nil || !s.out.Finished {
			return s.report(ctx, s.explainHold(err))
		}
		// The finalizer's removal is conditional on the latest version, and a conflict is on the XR.
		s.before, s.out.Complete = s.xr, false
	}
	return s.conclude(resultDeleting, s.reconcileDelete(ctx))
}

func (s *scope) tearDown(ctx context.Context) (err error) {
	switch policy := s.xr.EffectiveDeletionPolicy(); {
	case s.xr.HasFinalizer(metav1.FinalizerOrphanDependents):
		err = composer.ErrOrphaned
	case policy == v1.DeletionBackground:
		return s.release(ctx)
	case s.unreadable != nil:
		return s.unreadable
	case policy == v1.DeletionForeground:
		err = s.deleteAll(ctx)
	case !s.isGuarded() && s.xr.HasFinalizer(metav1.FinalizerDeleteDependents):
		// The garbage collector would delete each resource as soon as the pipeline creates it.
		return s.ignorePolicy(ctx, "the XR was deleted with foreground propagation while admission webhooks are disabled")
	default:
		err = s.reconcileNormal(ctx)
	}
	if errors.Is(err, composer.ErrOrphaned) {
		return s.ignorePolicy(ctx, composer.ErrOrphaned.Error())
	}
	return err
}

// deleteAll implements the Foreground policy.
func (s *scope) deleteAll(ctx context.Context) error {
	_ = s.resolveRevision(ctx) // A revision can change the policy, but the teardown needs none.
	if err := s.recordDeletionPolicy(ctx); err != nil {
		return err
	}
	switch unchanged, err := s.isXRUnchanged(ctx); {
	case err != nil:
		return err
	case !unchanged:
		return s.changedError()
	}
	return s.runWithoutPipeline(ctx, s.config.Composer.DeleteAll)
}

// ignorePolicy leaves its warning to removeFinalizer, because the steps before that one can be retried.
func (s *scope) ignorePolicy(ctx context.Context, cause string) error {
	if policy := s.xr.DeletionPolicy(); policy != v1.DeletionBackground {
		s.policyIgnored = fmt.Sprintf("Ignoring the deletion policy %s, because %s", policy, cause)
	}
	return s.release(ctx)
}

// release removes the guards. It is the way out of every stuck teardown, so a failure does not hold
// the XR. The webhook ignores a label that remains.
func (s *scope) release(ctx context.Context) error {
	err := s.runWithoutPipeline(ctx, s.config.Composer.Release)
	if err == nil || apierror.IsWatchStarting(err) {
		return err
	}
	log.FromContext(ctx).Info("Cannot remove all teardown guards", "error", err.Error())
	return nil
}

func (s *scope) runWithoutPipeline(ctx context.Context, run func(context.Context, composer.Input) (composer.Output, error)) (err error) {
	s.out, err = run(ctx, s.inputWithoutPipeline())
	s.reportDeletionsAndAdoptions(ctx)
	if err != nil {
		s.keepsDependencies = true
		return err
	}
	s.handle.Track(s.out.Composed, nil)
	return nil
}

// explainHold adds the way out to the failure of a teardown.
func (s *scope) explainHold(failure error) error {
	if failure == nil || apierror.IsWatchStarting(failure) {
		return failure
	}
	if slices.ContainsFunc(s.out.Resources, func(r composer.ComposedStatus) bool {
		return apierrors.HasStatusCause(r.Err, corev1.NamespaceTerminatingCause)
	}) {
		failure = fmt.Errorf("the teardown cannot create resources in a namespace that is being deleted, so save any data by hand: %w", failure)
	}
	return fmt.Errorf("%w. %s", failure, xr.ReleaseHint(s.resource.GroupResource(), s.key))
}

// setTeardownConditions makes Ready describe what a deleting XR waits for.
func (s *scope) setTeardownConditions() {
	message := "Waiting for the pipeline to finish the teardown"
	if s.xr.EffectiveDeletionPolicy() != v1.DeletionPipeline {
		message = "Waiting for the composed resources to be deleted"
		s.conditions = slices.DeleteFunc(s.conditions, isSafeguardCondition)
	}
	if len(s.out.Remaining) > 0 {
		message += ". Remaining: " + joinNames(s.out.Remaining)
	}
	if s.out.InUse {
		message += ". Usages protect some of them, or other XRs require them under a WatchPolicy"
	}
	if s.xr.IsTearingDown() {
		message += ". " + xr.ReleaseHint(s.resource.GroupResource(), s.key)
	}
	ready := commonv1.False(commonv1.TypeReady, commonv1.ReasonDeleting, message)
	s.conditions = replaceConditions(s.conditions, ready.WithObservedGeneration(s.reconciledGeneration()))
}
