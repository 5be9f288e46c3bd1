// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/adopt"
	pkgreconcile "github.com/crosswatch-io/crosswatch/internal/xpkg/reconcile"
)

// The OwnerReferencesPermissionEnforcement admission plugin requires this for blockOwnerDeletion.
// +kubebuilder:rbac:groups=pkg.crossplane.io,resources=providerrevisions/finalizers;functionrevisions/finalizers,verbs=update,roleName=crosswatch-package-manager

// An owner is a revision, with the context that decides which runtime objects it may control.
type owner struct {
	revision pkgv1.Revision
	// all holds the revisions of all packages of the same kind. They must not be modified.
	all []pkgv1.Revision
}

func (o owner) reference() metav1.OwnerReference {
	return *metav1.NewControllerRef(o.revision, pkgv1.GroupVersion.WithKind(o.revision.PackageKind().RevisionName))
}

// newest returns the package's highest-numbered active revision that matches, or nil.
func (o owner) newest(matches func(pkgv1.Revision) bool) pkgv1.Revision {
	var newest pkgv1.Revision
	for _, r := range o.all {
		if groupOf(r) != groupOf(o.revision) || !pkgreconcile.IsActive(r) || r.GetDeletionTimestamp() != nil || !matches(r) {
			continue
		}
		if newest == nil || compareRevisions(r, newest) > 0 {
			newest = r
		}
	}
	return newest
}

func compareRevisions(a, b pkgv1.Revision) int {
	return cmp.Or(cmp.Compare(a.CommonSpec().Revision, b.CommonSpec().Revision), cmp.Compare(a.GetName(), b.GetName()))
}

// primary returns the owner of the Services and Secrets that the package's revisions share. Two
// revisions of a Function are active during an upgrade, and the one that serves calls is primary.
func (o owner) primary() owner {
	serving := o.newest(func(r pkgv1.Revision) bool {
		fn, ok := r.(*pkgv1.FunctionRevision)
		return ok && fn.Status.Endpoint != ""
	})
	o.revision = cmp.Or(serving, o.newest(pkgreconcile.IsActive), o.revision)
	return o
}

// succeeds reports whether the owner may take an object over from ref: its own package, a revision
// of that package, or a revision that no longer exists.
func (o owner) succeeds(ref metav1.OwnerReference) bool {
	kind := o.revision.PackageKind()
	name := groupOf(o.revision)
	if refersTo(ref, kind.Name) {
		return ref.Name == name
	}
	return refersTo(ref, kind.RevisionName) && !slices.ContainsFunc(o.all, func(r pkgv1.Revision) bool {
		return r.GetUID() == ref.UID && groupOf(r) != name
	})
}

// checkControl returns an error unless the owner controls the object or may take it over.
func (o owner) checkControl(object client.Object) error {
	kind := o.revision.PackageKind().Name
	name := packageOf(o.revision)
	ref := metav1.GetControllerOfNoCopy(object)
	switch {
	case ref == nil && !o.recognizes(object):
		return fmt.Errorf("%s already exists and was not created for %s %q: delete it if it is unused, or choose another name", describe(object), kind, name)
	case ref != nil && !o.succeeds(*ref):
		return fmt.Errorf("%s is controlled by %s %q and was not created for %s %q: choose another name", describe(object), ref.Kind, ref.Name, kind, name)
	}
	return nil
}

// recognizes reports whether an object without a controller was created for the package, as after a
// restore from a backup. Crossplane's objects have the package's label only in their selectors.
func (o owner) recognizes(object client.Object) bool {
	var selector map[string]string
	switch object := object.(type) {
	case *corev1.Service:
		selector = object.Spec.Selector
	case *appsv1.Deployment:
		selector = object.Spec.Template.Labels
	}
	label := packageLabel(o.revision.PackageKind())
	name := packageOf(o.revision)
	return object.GetName() == o.revision.GetName() || object.GetLabels()[label] == name || selector[label] == name
}

// verifyAdoption returns adopt.ErrOwnerDeleted if the object exists without a reference to the
// revision, and the revision is being deleted.
func (o owner) verifyAdoption(ctx context.Context, live client.Reader, object client.Object) error {
	isOwner := func(ref metav1.OwnerReference) bool { return ref.UID == o.revision.GetUID() }
	if !exists(object) || slices.ContainsFunc(object.GetOwnerReferences(), isOwner) {
		return nil
	}
	if err := adopt.VerifyOwner(ctx, live, o.revision); err != nil {
		return fmt.Errorf("cannot adopt %s: %w", describe(object), err)
	}
	return nil
}

// isLegacyManager reports whether Crossplane up to 2.3 wrote the entry.
// Server-side apply cannot remove a field while such an entry also owns it.
func isLegacyManager(entry metav1.ManagedFieldsEntry) bool {
	return entry.Manager == v1.ClientSideManager
}

// takeControl makes the owner the object's only controller, and updates object from the response.
func (o *objectManager) takeControl(ctx context.Context, parent owner, object client.Object) error {
	if !metav1.IsControlledBy(object, parent.revision) || slices.ContainsFunc(object.GetManagedFields(), isLegacyManager) {
		if err := parent.checkControl(object); err != nil {
			return err
		}
		if err := o.adopt(ctx, parent, object); err != nil {
			return err
		}
	}
	return assignOwnerFields(ctx, o.client, object)
}

// adopt sets the controller and drops other field managers, without checking ownership.
func (o *objectManager) adopt(ctx context.Context, parent owner, object client.Object) error {
	if err := parent.verifyAdoption(ctx, o.live, object); err != nil {
		return err
	}
	if err := adopt.Applied(ctx, o.client, object, parent.reference(), fieldManager); err != nil {
		return fmt.Errorf("cannot adopt %s: %w", describe(object), err)
	}
	return nil
}
