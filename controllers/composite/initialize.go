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
func (p *phases) initialize(ctx context.Context) error {
	migrated, err := p.deps.Applier.MigrateManagedFields(ctx, p.kind().ApplyRequest(p.xr, p.xr.Unstructured))
	if err != nil {
		return fmt.Errorf("cannot migrate the managed fields of the XR: %w", err)
	}
	if migrated != nil && migrated != p.xr.Unstructured {
		if !p.asXR(migrated).SameSelection(p.xr) {
			return apierrors.NewConflict(p.resource.GroupResource(), p.key.Name, errors.New("the Composition selection changed during the reconcile"))
		}
		p.recordWrite(migrated)
	}

	desired := p.xr.Fork()
	desired.SetCompositionRef(p.composition)
	desired.SetCompositionRevisionRef(p.revision.Name)
	desired.DefaultConnectionSecretRef(ptr.Deref(p.revision.Spec.WriteConnectionSecretsToNamespace, ""))

	stored, applied, err := p.deps.Applier.Apply(ctx, p.kind().ApplyRequest(desired, p.xr.Unstructured))
	if err != nil {
		return fmt.Errorf("cannot write the XR's Composition and revision references: %w", err)
	}
	if applied != apply.Unchanged {
		p.recordWrite(stored)
		p.written.driftCorrected = p.written.driftCorrected || applied == apply.DriftCorrected
	}
	return nil
}
