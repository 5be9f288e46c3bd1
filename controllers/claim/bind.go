// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package claim

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilrand "k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/apply"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/store"
)

// A generated XR name has at most 63 characters.
const (
	maxNamePrefix    = 58
	nameSuffixLength = 5
)

// createOnlyVersion is a resource version that no object has. The API server ignores it when an
// apply creates an object, and responds with a conflict if the object exists.
const createOnlyVersion = "1"

// bind records the XR in the claim, and then applies the claim to the XR.
func (s *scope) bind(ctx context.Context) error {
	ref, informer, live, err := s.observe(ctx)
	if err != nil {
		return err
	}
	if isBound(s.claim, live) {
		s.composite = live
	}
	if !isReady(s.composite) {
		s.ready = commonv1.False(commonv1.TypeReady, commonv1.ReasonWaiting, "Waiting for the XR to become ready.")
	}
	if err := s.checkBindable(ref.Name, live); err != nil {
		return err
	}
	if isTerminating(live) {
		return nil // the XR is created again after its deletion completes
	}
	if err := s.handle.ValidateCaches(ctx, false); err != nil {
		return err
	}
	if err := s.updateClaim(ctx, desiredClaim(s.xrd, s.claim, live, ref)); err != nil {
		return err
	}
	return s.applyComposite(ctx, informer, ref, live)
}

// observe returns the XR that the claim refers to, or a free name. live is nil if no such XR exists.
func (s *scope) observe(ctx context.Context) (ref dependency.Reference, informer *store.Informer, live *unstructured.Unstructured, err error) {
	ref = s.compositeRef(cmp.Or(compositeName(s.claim), generateName(s.claim.GetName())))
	if informer, err = s.depend(ctx, ref); err != nil {
		return ref, nil, nil, err
	}
	if name := s.lostReference(informer); name != "" {
		ref.Name = name
		if informer, err = s.depend(ctx, ref); err != nil {
			return ref, nil, nil, err
		}
	}
	live, err = s.read(ctx, informer, ref)
	if live != nil && compositeName(s.claim) == "" && !isBound(s.claim, live) {
		err = errOutdated // the generated name is taken
	}
	return ref, informer, live, err
}

func generateName(claim string) string {
	prefix := claim + "-"
	return prefix[:min(len(prefix), maxNamePrefix)] + utilrand.String(nameSuffixLength)
}

// lostReference returns the name of the claim's XR if resourceRef was removed, for example by
// "kubectl replace". An XR that is older than the claim may be an orphan of a deleted claim.
func (s *scope) lostReference(composites *store.Informer) string {
	if compositeName(s.claim) != "" || s.claim.GetGeneration() == 1 {
		return ""
	}
	for _, composite := range composites.List("", claimLabels(s.claim)) {
		isOlder := composite.GetCreationTimestamp().Time.Before(s.claim.GetCreationTimestamp().Time)
		if isBound(s.claim, composite) && composite.GetDeletionTimestamp() == nil && !isOlder {
			return composite.GetName()
		}
	}
	return ""
}

// isBound reports whether the XR, which may be nil, belongs to the claim.
func isBound(claim, composite *unstructured.Unstructured) bool {
	if composite == nil || metav1.GetControllerOfNoCopy(composite) != nil {
		return false
	}
	kind, key := legacy(composite).ClaimRef()
	return kind == claim.GroupVersionKind().GroupKind() && key == client.ObjectKeyFromObject(claim)
}

// checkBindable returns an error if the claim is not allowed to use the XR. The error reveals
// nothing about other tenants.
func (s *scope) checkBindable(name string, live *unstructured.Unstructured) error {
	const remedy = "remove spec.resourceRef to get a new XR"
	switch {
	case s.composite != nil:
		return nil
	case s.xrd.DeletionTimestamp != nil:
		return fmt.Errorf("cannot bind an XR, because XRD %q is being deleted", s.xrd.Name)
	case live != nil && metav1.GetControllerOfNoCopy(live) != nil:
		return fmt.Errorf("cannot bind XR %q, because another object controls it: %s", name, remedy)
	case field[any](live, "spec", "claimRef") != nil, compositeName(s.claim) != "" && s.isReserved(name):
		return fmt.Errorf("cannot bind XR %q, because it belongs to another claim: %s", name, remedy)
	}
	return nil
}

// isReserved reports whether another claim was bound to the XR, and is about to create it again. It
// relies on status, which tenants cannot write.
func (s *scope) isReserved(name string) bool {
	if s.controller == nil {
		return false // The preview of another shard's claim has no controller.
	}
	return slices.ContainsFunc(s.controller.XRs(), func(entry *store.Entry) bool {
		if entry.Relations().Composite != name || entry.GetUID() == s.claim.GetUID() {
			return false
		}
		other := entry.Object()
		if other.GetDeletionTimestamp() != nil {
			return false
		}
		// A paused claim is not Synced, but stays Ready.
		return slices.ContainsFunc([]string{commonv1.TypeSynced, commonv1.TypeReady}, func(conditionType string) bool {
			c := conditionOf(other, conditionType)
			return c.Status == corev1.ConditionTrue && c.ObservedGeneration == other.GetGeneration()
		})
	})
}

func (s *scope) applyComposite(ctx context.Context, informer *store.Informer, ref dependency.Reference, live *unstructured.Unstructured) error {
	desired := desiredComposite(s.xrd, s.claim, live, ref)
	var err error
	if live == nil {
		desired.SetResourceVersion(createOnlyVersion)
		err = s.confirmClaim(ctx)
	} else {
		desired.SetUID(live.GetUID())
		live, err = s.resetFieldManagers(ctx, live)
	}
	if err != nil {
		return err
	}
	stored, outcome, err := s.applier.Apply(ctx, apply.Request{
		Owner: applyOwner(client.ObjectKeyFromObject(s.claim)), Object: desired, Resource: informer.Kind().Resource,
		Live: live, OptimisticLock: true, Epoch: informer.Epoch(), FieldManager: v1.ClaimFieldManager,
	})
	switch {
	case err != nil:
		return fmt.Errorf("cannot apply the claim to XR %q: %w", ref.Name, writeError(err))
	case !isBound(s.claim, stored):
		return errOutdated // the cache has not observed the binding yet
	case s.composite == nil:
		s.event(corev1.EventTypeNormal, ReasonBind, fmt.Sprintf("Bound to XR %q", ref.Name))
	}
	if outcome != apply.Unchanged {
		s.writes = append(s.writes, dependency.Write{Reference: ref, DriftCorrected: outcome == apply.DriftCorrected})
	}
	s.composite = stored
	return nil
}

// resetFieldManagers prepares an XR for the first apply of a claim. The client that created or
// restored the XR would otherwise co-own the fields, and the claim could never remove one. No value
// changes, and the entries of the XR controller and of the status remain.
func (s *scope) resetFieldManagers(ctx context.Context, composite *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	if appliedByClaim(composite) {
		return composite, nil
	}
	live, err := s.composites().Get(ctx, composite.GetName(), metav1.GetOptions{}) // informers omit some entries
	if err != nil {
		return nil, fmt.Errorf("cannot read XR %q: %w", composite.GetName(), writeError(err))
	}
	entries := slices.DeleteFunc(live.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool {
		return e.Subresource != "status" && !v1.IsOwner(e.Manager)
	})
	// Without any entry, the API server would assign all fields to "before-first-apply".
	entries = append(entries, metav1.ManagedFieldsEntry{
		Manager: v1.ClaimFieldManager, Operation: metav1.ManagedFieldsOperationApply, APIVersion: live.GetAPIVersion(),
		FieldsType: "FieldsV1", FieldsV1: metav1.NewFieldsV1(`{"f:spec":{"f:claimRef":{"f:name":{}}}}`),
	})
	stored, err := patch(ctx, s.composites(), composite, changes{"/metadata/managedFields": entries})
	if err != nil {
		return nil, fmt.Errorf("cannot reset the field managers of XR %q: %w", composite.GetName(), err)
	}
	return stored, nil
}
