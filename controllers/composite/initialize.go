// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"

	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
)

// initialize writes the composite label, the finalizer, and the Composition and revision references
// to the XR. It must succeed before any resource is composed.
func (s *scope) initialize(ctx context.Context) error {
	migrated, err := s.config.Applier.MigrateManagedFields(ctx, s.kind().ApplyRequest(s.xr, s.xr.Unstructured))
	if err != nil {
		return fmt.Errorf("cannot migrate the managed fields of the XR: %w", err)
	}
	if migrated != nil && migrated != s.xr.Unstructured {
		if !s.asXR(migrated).SameSelection(s.xr) {
			return apierrors.NewConflict(s.resource.GroupResource(), s.key.Name, errors.New("the Composition selection changed during the reconcile"))
		}
		s.recordWrite(migrated)
	}

	desired := s.xr.Fork()
	desired.SetCompositionRef(s.composition)
	desired.SetCompositionRevisionRef(s.revision.Name)
	desired.DefaultConnectionSecretRef(ptr.Deref(s.revision.Spec.WriteConnectionSecretsToNamespace, ""))

	stored, applied, err := s.config.Applier.Apply(ctx, s.kind().ApplyRequest(desired, s.xr.Unstructured))
	if err != nil {
		return fmt.Errorf("cannot write the XR's Composition and revision references: %w", err)
	}
	if applied != apply.Unchanged {
		s.recordWrite(stored)
		s.written.driftCorrected = s.written.driftCorrected || applied == apply.DriftCorrected
	}
	return nil
}
