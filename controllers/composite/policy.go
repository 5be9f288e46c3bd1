// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
)

// deletionPolicy returns the policy that the XR's status must have, or "".
func (p *phases) deletionPolicy() v1.DeletionPolicy {
	return cmp.Or(p.unrecorded, p.xr.DeletionPolicy())
}

func (p *phases) isGuarded() bool {
	return p.deletionPolicy() == v1.DeletionPipeline && !p.deps.WebhooksDisabled
}

// changedPolicy returns the selected revision's policy if the XR must record it, or "". An XR whose
// revisions never had a policy records none, and only an explicit policy changes a teardown.
func (p *phases) changedPolicy() v1.DeletionPolicy {
	recorded := p.xr.DeletionPolicy()
	if p.revision == nil || p.deps.Scope == v1.ScopeLegacyCluster || (recorded == "" || p.xr.IsDeleting()) && p.revision.Spec.DeletionPolicy == "" {
		return ""
	}
	policy := cmp.Or(p.revision.Spec.DeletionPolicy, v1.DeletionBackground)
	// A pipeline that starts in the middle of a teardown could recreate the deleted resources.
	if policy == recorded || p.xr.IsDeleting() && policy == v1.DeletionPipeline {
		return ""
	}
	return policy
}

// recordDeletionPolicy writes a changed policy to the XR's status. For a deleting XR it then ends the
// reconcile with a conflict, so that the next one follows the new record.
func (s *scope) recordDeletionPolicy(ctx context.Context) error {
	policy := s.changedPolicy()
	if policy == "" {
		return nil
	}
	if err := s.checkPolicyChange(ctx); err != nil {
		return fmt.Errorf("cannot change the deletion policy to %s: %w", policy, err)
	}
	status, _ := apply.Owned(s.xr.Unstructured, v1.CompositeFieldManager, "status")["status"].(map[string]any)
	request := s.kind().StatusRequest(s.xr, status, s.xr.Unstructured)
	s.asXR(request.Object).SetDeletionPolicy(policy)
	request.OptimisticLock = true
	stored, _, err := s.config.Applier.Apply(ctx, request)
	switch {
	case apierror.IsObjectNotFound(err):
		return s.changedError()
	case isRejected(err) && !s.xr.IsDeleting():
		s.unrecorded = policy // The XRD requires status values that only the pipeline provides.
		return nil
	case err != nil:
		return fmt.Errorf("cannot record the deletion policy: %w", err)
	case s.asXR(stored).DeletionPolicy() != policy:
		s.config.Applier.ForgetObject(request) // so that the retry sends it again
		return errors.New("cannot record the deletion policy, because the API server dropped status.crossplane: check the conditions of the XRD")
	}
	s.recordWrite(stored)
	if s.xr.IsDeleting() {
		return s.changedError()
	}
	return nil
}

// checkPolicyChange returns an error if a stale cache would end a Pipeline teardown.
func (s *scope) checkPolicyChange(ctx context.Context) error {
	if s.xr.DeletionPolicy() != v1.DeletionPipeline || !s.xr.IsDeleting() {
		return nil
	}
	return s.checkRevisionCaches(ctx)
}

// syncGuards keeps the guards in line with the record while the XR has no usable revision. It returns
// that failure, which is retried, unless the XR's resources were orphaned.
func (s *scope) syncGuards(ctx context.Context, failure error) error {
	if s.deletionPolicy() == "" || apierrors.IsConflict(failure) {
		return failure
	}
	var err error
	s.out, err = s.config.Composer.SyncGuards(ctx, s.inputWithoutPipeline())
	s.keepsDependencies = true
	if errors.Is(err, composer.ErrOrphaned) {
		return err
	}
	if err != nil {
		log.FromContext(ctx).Info("Cannot update the teardown guards", "error", err.Error())
	}
	return failure
}

// inputWithoutPipeline returns the composer's input for the operations that need no revision.
func (p *phases) inputWithoutPipeline() composer.Input {
	return composer.Input{XR: p.xr, Kind: p.kind(), Record: p.host, MaxResources: p.deps.MaxResources, Guarded: p.isGuarded()}
}
