// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package external

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
	pkgreconcile "github.com/crosswatch-io/crosswatch/internal/xpkg/reconcile"
)

// ReasonInstallFunctions is the reason of events about a FunctionRevision that cannot be written.
const ReasonInstallFunctions = "InstallFunctions"

// maxMessage limits a condition message, in bytes.
const maxMessage = 2048

type reconciler struct{ Config }

// Reconcile ensures the named parent Function and its external revisions.
func (r *reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	byDigest, err := r.listOwners(ctx, req.Name)
	if err != nil {
		return reconcile.Result{}, err
	}
	var failures error
	if err := r.syncParent(ctx, req.Name, len(byDigest) > 0); err != nil {
		failures = fmt.Errorf("cannot write Function %q: %w", req.Name, err)
	}
	for id, owners := range byDigest {
		err := r.ensureRevision(ctx, id, owners)
		failures = errors.Join(failures, r.report(ctx, id, owners, err))
	}
	return reconcile.Result{}, failures
}

// report records the result of ensureRevision on the owners, and returns the error to retry.
func (r *reconciler) report(ctx context.Context, id string, owners []client.Object, err error) error {
	if patch.IsStale(err) {
		return err
	}
	name := pkgv1.ExternalRevisionName(id)
	message := ""
	if err != nil {
		err = fmt.Errorf("cannot write FunctionRevision %q for %s: %w", name, id, err)
		for _, owner := range owners {
			pkgreconcile.Event(r.Events, owner, corev1.EventTypeWarning, ReasonInstallFunctions, apierror.Text(err))
		}
		if apierrors.IsNotFound(r.Client.Get(ctx, client.ObjectKey{Name: name}, &pkgv1.FunctionRevision{})) {
			message = textlimit.Truncate(apierror.Text(err), maxMessage)
		}
	}
	for _, owner := range owners {
		err = errors.Join(err, r.setInstalled(ctx, owner, name, message))
	}
	return err
}

// setInstalled publishes why a revision cannot be created, for the callers on all shards. An empty
// message removes the condition. If several digests of a pipeline fail, the first keeps the condition.
func (r *reconciler) setInstalled(ctx context.Context, owner client.Object, revision, message string) error {
	current := statusOf(owner).GetCondition(commonv1.TypeInstalled).Message
	reportsOtherRevision := current != "" && !strings.Contains(current, revision)
	if current == message || reportsOtherRevision {
		return nil
	}
	changed := owner.DeepCopyObject().(client.Object)
	status := statusOf(changed)
	status.Conditions = slices.DeleteFunc(status.Conditions, func(c commonv1.Condition) bool { return c.Type == commonv1.TypeInstalled })
	if message != "" {
		status.SetConditions(commonv1.False(commonv1.TypeInstalled, commonv1.ReasonUnpackingPackage, message).WithObservedGeneration(owner.GetGeneration()))
	}
	return patch.Status(ctx, r.Client, owner, changed)
}

func statusOf(owner client.Object) *commonv1.ConditionedStatus {
	if op, ok := owner.(*opsv1alpha1.Operation); ok {
		return &op.Status.ConditionedStatus
	}
	return &owner.(*v1.CompositionRevision).Status.ConditionedStatus
}

// listOwners returns the objects that name each digest of the parent. They must not be modified.
func (r *reconciler) listOwners(ctx context.Context, parent string) (map[string][]client.Object, error) {
	revisions := &v1.CompositionRevisionList{}
	operations := &opsv1alpha1.OperationList{}
	options := []client.ListOption{client.MatchingFields{parentIndex: parent}, client.UnsafeDisableDeepCopy}
	err := r.Client.List(ctx, revisions, options...)
	if r.Operations {
		err = errors.Join(err, r.Client.List(ctx, operations, options...))
	}
	if err != nil {
		return nil, fmt.Errorf("cannot list the pipelines of Function %q: %w", parent, err)
	}
	byDigest := map[string][]client.Object{}
	add := func(owner client.Object) {
		for _, id := range digestsOf(owner) {
			if pkgv1.FunctionName(id) == parent && owner.GetDeletionTimestamp() == nil {
				byDigest[id] = append(byDigest[id], owner)
			}
		}
	}
	for i := range revisions.Items {
		add(&revisions.Items[i])
	}
	for i := range operations.Items {
		add(&operations.Items[i])
	}
	return byDigest, nil
}

// ensureRevision creates or activates the digest's revision, and adds the owners. The garbage
// collector removes the references to deleted owners.
func (r *reconciler) ensureRevision(ctx context.Context, id string, owners []client.Object) error {
	name := pkgv1.ExternalRevisionName(id)
	parent := pkgv1.FunctionName(id)
	revision := &pkgv1.FunctionRevision{}
	switch err := r.Client.Get(ctx, client.ObjectKey{Name: name}, revision); {
	case apierrors.IsNotFound(err):
		revision.Name = name
		revision.Spec.Image = id
		revision.Spec.Revision = 1
		revision.Spec.TLSServerSecretName = new(name + "-tls-server")
	case err != nil:
		return err
	case revision.DeletionTimestamp != nil:
		return nil // The delete event enqueues the parent.
	case revision.FunctionID() != id:
		return errors.New("it has another image or belongs to a package: delete it, so that it is recreated")
	}
	before := revision.DeepCopy()
	revision.Spec.DesiredState = pkgv1.RevisionActive
	revision.Labels = labels.Merge(revision.Labels, labels.Set{
		pkgv1.LabelParentPackage: parent, pkgv1.LabelFunction: parent, pkgv1.LabelRevision: name,
	})
	for _, owner := range owners {
		if err := controllerutil.SetOwnerReference(owner, revision, r.Client.Scheme()); err != nil {
			return err
		}
	}
	if revision.UID == "" {
		return patch.MarkStale(r.Client.Create(ctx, revision))
	}
	return patch.Changes(ctx, r.Client, before, revision)
}

// syncParent creates the Function if a pipeline needs it, and deletes it if it was created that way
// and is unused. An annotation replaces the owner references that Crossplane uses, because the
// garbage collector would also delete a Function whose spec.package a user has set since.
func (r *reconciler) syncParent(ctx context.Context, name string, needed bool) error {
	fn := &pkgv1.Function{}
	err := r.Client.Get(ctx, client.ObjectKey{Name: name}, fn)
	if apierrors.IsNotFound(err) && needed {
		fn.Name = name
		fn.Annotations = map[string]string{pkgv1.AnnotationDigestParent: "true"}
		return patch.MarkStale(r.Client.Create(ctx, fn))
	}
	if err != nil || fn.DeletionTimestamp != nil {
		return client.IgnoreNotFound(err)
	}
	err = patch.Object(ctx, r.Client, fn, func() { markParent(fn) })
	if err != nil || needed || !metav1.HasAnnotation(fn.ObjectMeta, pkgv1.AnnotationDigestParent) {
		return err
	}
	revisions := &pkgv1.FunctionRevisionList{}
	if err := r.Client.List(ctx, revisions, client.MatchingLabels{pkgv1.LabelParentPackage: name}); err != nil || len(revisions.Items) > 0 {
		return err
	}
	return client.IgnoreNotFound(r.Client.Delete(ctx, fn, client.Preconditions{UID: &fn.UID, ResourceVersion: &fn.ResourceVersion}))
}

func markParent(fn *pkgv1.Function) {
	if slices.ContainsFunc(fn.OwnerReferences, pkgv1.IsPipelineOwner) {
		fn.OwnerReferences = slices.DeleteFunc(fn.OwnerReferences, pkgv1.IsPipelineOwner)
		metav1.SetMetaDataAnnotation(&fn.ObjectMeta, pkgv1.AnnotationDigestParent, "true")
	}
	if fn.Spec.Package != "" || len(fn.OwnerReferences) > 0 || metav1.HasAnnotation(fn.ObjectMeta, pkgv1.AnnotationRuntime) {
		delete(fn.Annotations, pkgv1.AnnotationDigestParent)
	}
}
