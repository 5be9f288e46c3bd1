// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/apply"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/render"
)

// apply applies every planned resource. It continues after an error, so that a consequent failure
// cannot hide the root cause.
func (s *scope) apply(ctx context.Context) error {
	for _, res := range s.plan.Apply {
		err := res.Err
		if err == nil {
			err = s.applyOne(ctx, res, s.informers[render.IdentityOf(res.Ref)])
		}
		// A failed update leaves the existing resource as ready as the pipeline found it.
		exists := err == nil || s.state.ObservedAt(res.Ref) != nil
		s.out.Resources = append(s.out.Resources, ComposedStatus{
			Name: res.Name, Ref: res.Ref, Ready: res.Ready && exists, Err: err,
		})
	}
	return nil
}

func (s *scope) applyOne(ctx context.Context, res *render.Resource, objects Objects) error {
	req := s.applyRequest(res.Object, objects.Resource())
	req.Epoch = objects.Epoch()
	var err error
	if req.Live, err = objects.Get(ctx, res.Ref.Namespace, res.Ref.Name); err != nil {
		return err
	}
	if s.applier.IsStale(req) {
		req.Live = s.state.ObservedAt(res.Ref)
	}
	adopting, err := s.checkOwner(ctx, res.Ref, req)
	if err != nil {
		return err
	}
	if req.Live, err = s.applier.MigrateManagedFields(ctx, req); err != nil {
		return fmt.Errorf("cannot take over the fields of %s: %w", res.Ref, err)
	}
	if req.Live == nil {
		// A response never creates an object twice. Even an apply that fails may create it.
		s.runner.Evict(req.Owner)
	}
	_, outcome, err := s.applier.Apply(ctx, req)
	if outcome != apply.Unchanged {
		s.out.CacheStale = true
		s.out.Wrote = append(s.out.Wrote, dependency.Write{Reference: res.Ref, DriftCorrected: outcome == apply.DriftCorrected})
	}
	if apierrors.IsInvalid(err) {
		s.warn(ReasonInvalidResource, "resource %q: cannot apply %s: %s", res.Name, res.Ref, err)
	}
	if err != nil {
		return fmt.Errorf("cannot apply %s: %w", res.Ref, err)
	}
	if adopting {
		s.out.Adopted = append(s.out.Adopted, res.Ref)
	}
	return nil
}

// checkOwner returns an error if the XR may not write the object. It reports whether the request
// would adopt an object that is not marked as the XR's.
func (s *scope) checkOwner(ctx context.Context, ref dependency.Reference, req apply.Request) (adopting bool, err error) {
	existing := req.Live
	if existing == nil && s.in.ForbidAdoption {
		// An apply would also overwrite an object that is not cached yet.
		existing, err = s.clientFor(ref, req.Resource).Get(ctx, ref.Name, metav1.GetOptions{})
		if apierror.IsObjectNotFound(err) {
			return false, nil
		}
		if err != nil {
			return false, fmt.Errorf("cannot check whether %s exists: %w", ref, apierror.Stable(err))
		}
	}
	switch {
	case existing == nil, s.owns(existing):
		return false, nil
	case s.state.IsForeign(existing):
		controller := metav1.GetControllerOfNoCopy(existing)
		return false, fmt.Errorf("%s is controlled by %s %q", ref, controller.Kind, controller.Name)
	case render.IdentityOf(ref) == render.IdentityOf(s.state.ConnectionSecret.Ref):
		return false, nil // Connection Secrets have no label; see mayPublishTo.
	case s.in.ForbidAdoption:
		return false, fmt.Errorf("%s already exists and the operator runs with --forbid-adoption: use another name, or label the object %s=%s",
			ref, v1.LabelComposite, s.in.XR.CompositeLabel())
	}
	return true, nil
}

func (s *scope) applyRequest(object *unstructured.Unstructured, resource schema.GroupVersionResource) apply.Request {
	return apply.Request{
		Owner:        s.in.XR.GetUID(),
		Object:       object,
		Resource:     resource,
		Always:       s.in.AlwaysApply,
		FieldManager: fieldManagerOf(s.in.Group, s.in.XR.GroupVersionKind().GroupKind(), s.key),
	}
}

// failures joins the per-resource errors in a stable order.
func (s *scope) failures() error {
	var errs []error
	for _, res := range s.out.Resources {
		if res.Err != nil {
			errs = append(errs, fmt.Errorf("resource %q: %w", res.Name, res.Err))
		}
	}
	return errors.Join(append(append(errs, s.deleteErrs...), s.publishErr)...)
}

// fieldManagerOf returns the field manager for an XR's composed resources. It is unique per XR.
func fieldManagerOf(group v1.Group, kind schema.GroupKind, xr types.NamespacedName) string {
	sum := sha256.Sum256([]byte(strings.Join([]string{kind.Group, kind.Kind, xr.Namespace, xr.Name}, "\x00")))
	return group.OwnerComposed(hex.EncodeToString(sum[:]))
}
