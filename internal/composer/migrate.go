// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/kube/adopt"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
)

// migrateUnapplied updates the API versions in the metadata of the XR's superseded objects, which are
// never applied. It adds its errors to failure.
func (s *scope) migrateUnapplied(ctx context.Context, failure error) error {
	if ctx.Err() != nil || errors.Is(failure, adopt.ErrOwnerDeleted) {
		return failure
	}
	written := make(map[render.Identity]bool, len(s.out.Resources))
	for _, res := range s.out.Resources {
		written[render.IdentityOf(res.Ref)] = res.Err == nil
	}
	for _, o := range s.out.Deleted {
		written[render.IdentityOf(o.Ref)] = true
	}
	for _, o := range s.state.Observed {
		if !o.Superseded || written[render.IdentityOf(o.Ref)] || o.Object.GetDeletionTimestamp() != nil || !s.state.Controls(o.Object) {
			continue
		}
		// After a stale read, the object's event causes another reconcile.
		if err := s.migrate(ctx, o); err != nil && !patch.IsStale(patch.MarkStale(err)) {
			failure = errors.Join(failure, fmt.Errorf("resource %q: cannot migrate the metadata of %s: %w", o.Name, o.Ref, err))
		}
	}
	return failure
}

func (s *scope) migrate(ctx context.Context, o *render.Observation) (err error) {
	req := s.applyRequest(o.Object, o.Resource)
	req.Live = o.Object
	// No apply will follow, so the object would go on naming API versions after their removal.
	if req.Live, err = s.applier.MoveToVersion(ctx, req); req.Live == nil || err != nil {
		return err
	}
	return s.updateControllerVersion(ctx, req)
}

// updateControllerVersion makes the object's controller reference name the XR's API version. The
// garbage collector never deletes an object whose owner it cannot look up.
func (s *scope) updateControllerVersion(ctx context.Context, req apply.Request) error {
	owners := req.Live.GetOwnerReferences()
	i := slices.IndexFunc(owners, func(o metav1.OwnerReference) bool { return o.UID == s.in.XR.GetUID() })
	if i < 0 || owners[i].APIVersion == s.in.XR.GetAPIVersion() {
		return nil
	}
	owners[i].APIVersion = s.in.XR.GetAPIVersion()
	req.Object, req.FieldManager = identityOnly(req.Live), v1.ClientSideManager
	req.Object.SetOwnerReferences(owners)
	_, _, err := s.applier.Update(ctx, req)
	return err
}
