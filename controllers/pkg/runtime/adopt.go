// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/adopt"
)

func (o owner) reference() metav1.OwnerReference { return *metav1.NewControllerRef(o.object, o.kind) }

// canAdopt reports whether the object has no controller and its labels show that the operator
// created it for this owner.
func (o owner) canAdopt(object metav1.Object) bool {
	label := labelRevision
	if o.kind == functionKind {
		label = labelFunction
	}
	labels := object.GetLabels()
	return metav1.GetControllerOfNoCopy(object) == nil && labels[LabelManagedBy] == ManagedBy && labels[label] == o.object.GetName()
}

// adopt makes the owner the object's controller if canAdopt allows it.
func (o *objectManager) adopt(ctx context.Context, parent owner, object client.Object) error {
	if !parent.canAdopt(object) {
		return nil
	}
	if err := adopt.Applied(ctx, o.client, object, parent.reference(), fieldManager); err != nil {
		return fmt.Errorf("cannot adopt %s: %w", describe(object), err)
	}
	return nil
}

// adoptByName adopts the cached object of that name, if it exists. object must be empty.
func (o *objectManager) adoptByName(ctx context.Context, parent owner, object client.Object, name string) error {
	if err := o.client.Get(ctx, client.ObjectKey{Namespace: o.namespace, Name: name}, object); err != nil {
		return client.IgnoreNotFound(err)
	}
	return o.adopt(ctx, parent, object)
}

// adoptRevisions adopts the Function's revisions that have no controller. It recognizes them by
// their generated name, so revisions created by hand or by another package manager are left alone.
func (r *installer) adoptRevisions(ctx context.Context, fn *pkgv1.Function) error {
	revisions, err := revisionsOf(ctx, r.client, fn)
	if err != nil {
		return err
	}
	for i := range revisions {
		revision := &revisions[i]
		if metav1.GetControllerOfNoCopy(revision) != nil || revision.Name != revisionNameFor(fn.Name, revision.Spec.Image) {
			continue
		}
		if err := adopt.Object(ctx, r.client, revision, *metav1.NewControllerRef(fn, functionKind)); err != nil {
			return fmt.Errorf("cannot adopt FunctionRevision %q: %w", revision.Name, err)
		}
	}
	return nil
}
