// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
)

// migrate updates the XR's managed fields. It needs no Composition and also runs for a paused XR,
// because an entry that outlives its API version blocks every apply to the XR.
func (s *scope) migrate(ctx context.Context) error {
	migrated, err := s.config.Applier.MigrateXR(ctx, s.resource, s.xr.Unstructured)
	switch {
	case err != nil:
		return fmt.Errorf("cannot migrate the managed fields of the XR: %w", err)
	case migrated == s.xr.Unstructured:
		return nil
	case migrated == nil, migrated.GetDeletionTimestamp() != nil && s.xr.GetDeletionTimestamp() == nil,
		!s.asXR(migrated).SameSelection(s.xr), s.asXR(migrated).Paused() != s.xr.Paused(),
		s.asXR(migrated).EffectiveDeletionPolicy() != s.xr.EffectiveDeletionPolicy():
		return s.changedError()
	}
	s.recordWrite(migrated)
	return nil
}

// changedError ends a reconcile whose XR was changed or deleted.
func (p *phases) changedError() error {
	return apierrors.NewConflict(p.resource.GroupResource(), p.key.Name, errors.New("the XR changed during the reconcile"))
}

// initialize writes the composite label, the finalizer, and the Composition and revision references
// to the XR. It must succeed before any resource is composed.
func (p *phases) initialize(ctx context.Context) error {
	defaulted := p.xr.Fork()
	defaulted.DefaultConnectionSecretRef(ptr.Deref(p.revision.Spec.WriteConnectionSecretsToNamespace, ""))
	desired := p.asXR(&unstructured.Unstructured{Object: map[string]any{}})
	desired.SetCompositionRef(p.composition)
	desired.SetCompositionRevisionRef(p.revision.Name)
	desired.SetConnectionSecretRef(defaulted.ConnectionSecretRef())
	// The XRD's default is copied, so that a later change of the default does not move the XR.
	if p.defaultSelector != nil && len(p.defaultSelector.MatchLabels) > 0 {
		desired.SetCompositionRevisionSelector(p.defaultSelector.MatchLabels)
	}

	stored, outcome, err := p.deps.Applier.Update(ctx, p.kind().UpdateRequest(p.xr, desired.Object["spec"]))
	switch {
	case apierror.IsObjectNotFound(err):
		return p.changedError()
	case err != nil:
		return fmt.Errorf("cannot write the XR's Composition and revision references: %w", err)
	case outcome != apply.Unchanged:
		p.recordWrite(stored)
		p.written.driftCorrected = p.written.driftCorrected || outcome == apply.DriftCorrected
	}
	return nil
}
