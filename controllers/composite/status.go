// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
)

// writeStatus applies the XR's status, which reports failure, the error of the earlier phases. If the
// API server rejects the status that the pipeline desires, writeStatus keeps the previous status and
// reports the rejection in Synced.
func (s *scope) writeStatus(ctx context.Context, failure error) outcome {
	err := s.storeStatus(ctx, s.desiredStatus(ctx, failure))
	if isRejected(err) && s.replaceRetypedFields(ctx) {
		err = s.storeStatus(ctx, s.desiredStatus(ctx, failure))
	}
	if isRejected(err) {
		if s.out.Complete || failure == nil {
			failure = errors.Join(failure, fmt.Errorf("cannot write the status that the pipeline desires: %w", err))
		}
		s.out.Complete = false
		err = s.reportStatus(ctx, s.desiredStatus(ctx, failure))
	}
	switch {
	case apierrors.IsNotFound(err):
		return notFound(resultSynced)
	case apierrors.IsConflict(err):
		return outdated(failure)
	case err != nil:
		return failed(endUnreported, errors.Join(failure, fmt.Errorf("cannot write the status: %w", err)))
	case s.unreadable != nil:
		return failed(endUnreadable, failure)
	case failure != nil:
		return failed(endReported, failure)
	case s.before.IsDeleting():
		return succeeded(resultDeleting)
	}
	return succeeded(resultSynced)
}

func (p *phases) applyStatus(ctx context.Context, status map[string]any) error {
	request := p.kind().StatusRequest(p.xr, status, p.xr.Unstructured)
	// This replaces whatever the pipeline desires for the record.
	p.asXR(request.Object).SetDeletionPolicy(p.deletionPolicy())
	// The lock keeps the write from reverting an administrator's release of the XR.
	request.OptimisticLock = p.xr.IsTearingDown()
	stored, applied, err := p.deps.Applier.Apply(ctx, request)
	if err != nil {
		return p.out.Secrets.Error(err) // The API server quotes the values that it rejects.
	}
	if applied != apply.Unchanged {
		p.written.status = true
		p.recordWrite(stored)
		p.written.driftCorrected = p.written.driftCorrected || applied == apply.DriftCorrected
	}
	return nil
}

// isRejected reports whether the API server rejected the content of the status, as opposed to being
// unavailable.
func isRejected(err error) bool {
	return apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) || apierrors.IsRequestEntityTooLargeError(err) ||
		apierrors.IsInternalError(err)
}

// connectionDetails is the status field in which a LegacyCluster XR records when its connection
// details were published.
const connectionDetails = "connectionDetails"

// desiredStatus combines the pipeline's status with the fields and conditions that the operator
// sets.
func (s *scope) desiredStatus(ctx context.Context, failure error) map[string]any {
	status, previous := s.ownedStatus()
	published, isPublished := status[connectionDetails]
	if s.out.Complete {
		status = maps.Clone(s.out.Status)
	}
	if status == nil {
		status = map[string]any{}
	}
	switch {
	case s.out.Published:
		status[connectionDetails] = map[string]any{"lastPublishedTime": s.config.Clock.Now().UTC().Format(time.RFC3339)}
	case isPublished && s.config.Scope == v1.ScopeLegacyCluster:
		status[connectionDetails] = published
	}
	s.acknowledgeRequest(status, failure)
	s.addClaimConditionTypes(status)
	s.conditions = buildConditions(previous, s.out, failure, s.reconciledGeneration())
	if synced := findCondition(s.conditions, commonv1.TypeSynced); failure == nil {
		synced.Message = s.ignoredCompositionRef()
	}
	s.conditions = append(s.conditions, s.responsiveCondition())
	if held := s.heldCondition(previous); held != nil {
		s.conditions = append(s.conditions, *held)
	}
	if missing := s.claimMissingCondition(ctx); missing != nil {
		s.conditions = append(s.conditions, *missing)
	}
	if s.before.IsDeleting() {
		s.setTeardownConditions()
	}
	healthy, progress := s.assessHealth(failure)
	s.finishStatus(ctx, status, healthy, progress)
	return status
}

// acknowledgeRequest sets lastHandledReconcileAt. A request stays pending while the XR waits for a
// watch.
func (s *scope) acknowledgeRequest(status map[string]any, failure error) {
	handled := s.xr.ReconcileRequestedAt()
	if apierror.IsWatchStarting(failure) {
		handled = s.xr.LastHandledReconcileAt()
	}
	if handled != "" {
		status["lastHandledReconcileAt"] = handled
	}
}

// ownedStatus returns the status fields and, separately, the conditions that the operator's field
// manager owns. System conditions are always included, even if Crossplane set them before a
// migration.
func (s *scope) ownedStatus() (status map[string]any, conditions []commonv1.Condition) {
	status, _ = apply.Owned(s.xr.Unstructured, v1.CompositeFieldManager, "status")["status"].(map[string]any)
	owned, _ := status["conditions"].([]any)
	for _, c := range s.xr.Conditions() {
		sameType := func(o any) bool {
			m, ok := o.(map[string]any)
			return ok && m["type"] == c.Type
		}
		if commonv1.IsSystemConditionType(c.Type) || slices.ContainsFunc(owned, sameType) {
			conditions = append(conditions, c)
		}
	}
	delete(status, "conditions")
	return status, conditions
}

func setConditions(status map[string]any, conditions []commonv1.Condition) {
	list := make([]any, 0, len(conditions))
	for i := range conditions {
		// Converting a Condition cannot fail.
		c, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&conditions[i])
		list = append(list, c)
	}
	status["conditions"] = list
}
