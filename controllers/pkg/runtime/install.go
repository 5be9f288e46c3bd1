// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/distribution/reference"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/adopt"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/function"
)

// +kubebuilder:rbac:groups=pkg.crossplane.io,resources=functionrevisions,verbs=create;patch;delete,roleName=crosswatch-package-manager
// +kubebuilder:rbac:groups=pkg.crossplane.io,resources=functions/status,verbs=patch,roleName=crosswatch-package-manager

// The OwnerReferencesPermissionEnforcement admission plugin requires this for blockOwnerDeletion.
// +kubebuilder:rbac:groups=pkg.crossplane.io,resources=functions/finalizers;functionrevisions/finalizers,verbs=update,roleName=crosswatch-package-manager

// installer reconciles the FunctionRevisions of a Function.
type installer struct {
	client  client.Client
	live    client.Reader
	objects *objectManager
	clock   clock.PassiveClock

	// allowDevelopment enables the development runtime annotation.
	allowDevelopment bool
}

func (r *installer) setupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).
		Named("function-installer").
		For(&pkgv1.Function{}).
		Watches(&pkgv1.FunctionRevision{}, adopt.EnqueueByLabel(pkgv1.LabelParentPackage)).
		Watches(&corev1.Service{}, adopt.EnqueueByLabel(labelFunction)).
		Watches(&v1beta1.DeploymentRuntimeConfig{}, handler.EnqueueRequestsFromMapFunc(r.configuredBy)).
		WithOptions(options()).
		Complete(r)
}

// configuredBy maps a DeploymentRuntimeConfig to the Functions whose revisions use it.
func (r *installer) configuredBy(ctx context.Context, config client.Object) []reconcile.Request {
	revisions := r.objects.configuredBy(ctx, config.GetName())
	requests := make([]reconcile.Request, 0, len(revisions))
	for _, revision := range revisions {
		requests = append(requests, reconcile.Request{NamespacedName: types.NamespacedName{Name: functionOwning(&revision)}})
	}
	return requests
}

// Reconcile ensures that the Function's image has a revision, and deactivates and prunes older
// ones.
func (r *installer) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	fn := &pkgv1.Function{}
	err := r.client.Get(ctx, req.NamespacedName, fn)
	switch {
	case apierrors.IsNotFound(err):
		r.objects.forget(functionKind, req.Name)
		return reconcile.Result{}, nil
	case err != nil:
		return reconcile.Result{}, fmt.Errorf("cannot get Function %q: %w", req.Name, err)
	case fn.DeletionTimestamp != nil:
		return reconcile.Result{}, nil // the garbage collector deletes the owned objects
	}

	before := fn.DeepCopy()
	wait, err := r.install(ctx, fn)
	return reconcile.Result{RequeueAfter: wait}, errors.Join(ignoreConflict(err), ignoreConflict(r.writeStatus(ctx, before, fn)))
}

// install reconciles the revisions and returns the requeue delay. The Service update, deactivation
// and pruning are all attempted even if one of them fails.
func (r *installer) install(ctx context.Context, fn *pkgv1.Function) (time.Duration, error) {
	if err := r.adoptRevisions(ctx, fn); err != nil {
		return 0, err
	}
	if r.allowDevelopment && isDevelopment(fn) {
		reportDevelopment(fn)
		return 0, r.deactivateAll(ctx, fn)
	}
	if err := validate(fn); err != nil {
		reportUninstallable(fn, err)
		return 0, nil // a retry cannot fix an invalid Function
	}
	revisions, err := r.ensureRevision(ctx, fn)
	switch {
	case apierrors.IsConflict(err):
		return 0, err // conflicts are not reported in status
	case err != nil:
		reportUninstallable(fn, apierror.Stable(err))
		return 0, err
	}
	if err := r.restoreLabels(ctx, fn, revisions); err != nil {
		return 0, err
	}
	serviceErr := r.applyService(ctx, fn, revisions)
	report(fn, revisions, serviceErr)
	prune, wait := revisionsToPrune(fn, revisions, r.clock.Now())
	return wait, errors.Join(serviceErr, r.deactivate(ctx, superseded(revisions)...), r.remove(ctx, prune))
}

func isDevelopment(fn *pkgv1.Function) bool {
	return fn.Annotations[pkgv1.AnnotationRuntime] == pkgv1.RuntimeDevelopment
}

// validate returns an error if no revision can be created for the Function.
func validate(fn *pkgv1.Function) error {
	if violations := validation.IsValidLabelValue(fn.Name); len(violations) > 0 {
		return fmt.Errorf("the Function's name must be a valid label value: %s; use a shorter name", violations[0])
	}
	ref, err := reference.Parse(fn.Spec.Package)
	if err != nil {
		return fmt.Errorf("spec.package %q is not a valid image reference: %w", fn.Spec.Package, err)
	}
	if named, ok := ref.(reference.Named); !ok || reference.IsNameOnly(named) || reference.Domain(named) == "" {
		return fmt.Errorf("spec.package %q is not a valid image reference: it must include a registry and a tag or digest", fn.Spec.Package)
	}
	return nil
}

// ensureRevision creates or updates the revision for the Function's image and returns all revisions
// that the Function controls.
//
// The cache may lack a recent write, so revision numbers are assigned from a live read.
func (r *installer) ensureRevision(ctx context.Context, fn *pkgv1.Function) ([]pkgv1.FunctionRevision, error) {
	revisions, err := revisionsOf(ctx, r.client, fn)
	if err != nil || planFor(fn, revisions).isNoOp() {
		return owned(fn, revisions), err
	}
	revisions, err = revisionsOf(ctx, r.live, fn)
	if err != nil {
		return nil, err
	}
	p := planFor(fn, revisions)
	switch {
	case p.isNoOp():
		return owned(fn, revisions), nil
	case p.have == nil:
		if err := checkNameAvailable(fn, revisions); err != nil {
			return nil, err
		}
		if err := r.client.Create(ctx, p.want); err != nil {
			return nil, fmt.Errorf("cannot create FunctionRevision %q: %w", p.want.Name, err)
		}
		return owned(fn, append(revisions, *p.want)), nil
	}
	if err := r.patch(ctx, p.have, p.want); err != nil {
		return nil, err
	}
	*p.have = *p.want
	return owned(fn, revisions), nil
}

// checkNameAvailable returns an error if a revision with a different controller has the name of the
// new revision.
func checkNameAvailable(fn *pkgv1.Function, revisions []pkgv1.FunctionRevision) error {
	i := slices.IndexFunc(revisions, func(r pkgv1.FunctionRevision) bool { return r.Name == revisionName(fn) })
	switch {
	case i < 0:
		return nil
	case functionOwning(&revisions[i]) == fn.Name:
		return fmt.Errorf("FunctionRevision %q belongs to a deleted Function with the same name: waiting for garbage collection", revisions[i].Name)
	}
	owner := metav1.GetControllerOf(&revisions[i])
	return fmt.Errorf("FunctionRevision %q already exists and is controlled by %s %q: rename this Function", revisions[i].Name, owner.Kind, owner.Name)
}

func (r *installer) patch(ctx context.Context, have, want *pkgv1.FunctionRevision) error {
	patch := client.MergeFromWithOptions(have, client.MergeFromWithOptimisticLock{})
	if err := r.client.Patch(ctx, want, patch); err != nil {
		return fmt.Errorf("cannot update FunctionRevision %q: %w", have.Name, err)
	}
	return nil
}

// restoreLabels restores the label by which the Function's revisions are looked up.
func (r *installer) restoreLabels(ctx context.Context, fn *pkgv1.Function, revisions []pkgv1.FunctionRevision) error {
	for i := range revisions {
		have := &revisions[i]
		if hasParentLabel(fn, have) {
			continue
		}
		want := have.DeepCopy()
		metav1.SetMetaDataLabel(&want.ObjectMeta, pkgv1.LabelParentPackage, fn.Name)
		if err := r.patch(ctx, have, want); err != nil {
			return err
		}
		*have = *want
	}
	return nil
}

func (r *installer) deactivate(ctx context.Context, revisions ...*pkgv1.FunctionRevision) error {
	for _, have := range revisions {
		want := have.DeepCopy()
		want.Spec.DesiredState = pkgv1.RevisionInactive
		if err := r.patch(ctx, have, want); client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}

func (r *installer) deactivateAll(ctx context.Context, fn *pkgv1.Function) error {
	revisions, err := revisionsOf(ctx, r.client, fn)
	if err != nil {
		return err
	}
	for _, revision := range owned(fn, revisions) {
		if revision.Spec.DesiredState != pkgv1.RevisionActive {
			continue
		}
		if err := r.deactivate(ctx, &revision); err != nil {
			return err
		}
	}
	return nil
}

// remove deletes revisions. The preconditions protect a revision that was reactivated concurrently.
func (r *installer) remove(ctx context.Context, revisions []*pkgv1.FunctionRevision) error {
	for _, revision := range revisions {
		observed := client.Preconditions{UID: &revision.UID, ResourceVersion: &revision.ResourceVersion}
		if err := r.client.Delete(ctx, revision, observed); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("cannot delete FunctionRevision %q: %w", revision.Name, err)
		}
	}
	return nil
}

// applyService points the Service named after the Function at the serving revision. The operator
// itself uses per-revision Services, because with a shared name cached DNS records would route
// calls for the new revision to the old one.
func (r *installer) applyService(ctx context.Context, fn *pkgv1.Function, revisions []pkgv1.FunctionRevision) error {
	serving := function.ActiveRevision(revisions)
	if serving == nil || serving.Status.Endpoint == "" || !isValidServiceName(fn.Name) {
		return nil
	}
	config, err := r.objects.configOf(ctx, serving)
	switch {
	case errors.Is(err, errNoConfig):
		return nil // the revision's condition reports the missing config
	case err != nil:
		return fmt.Errorf("cannot build Service %q of Function %q: %w", fn.Name, fn.Name, err)
	}
	service := buildService(serving, fn.Name, config)
	return attributeToConfig(r.objects.apply(ctx, owner{kind: functionKind, object: fn}, service, &corev1.Service{}), config)
}

func (r *installer) writeStatus(ctx context.Context, before, fn *pkgv1.Function) error {
	if equality.Semantic.DeepEqual(before.Status, fn.Status) {
		return nil
	}
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	if err := r.client.Status().Patch(ctx, fn, patch); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("cannot write the status of Function %q: %w", fn.Name, err)
	}
	return nil
}

// revisionsOf returns the revisions that have the Function's label, are controlled by it, or have
// the name generated for its current image.
func revisionsOf(ctx context.Context, reader client.Reader, fn *pkgv1.Function) ([]pkgv1.FunctionRevision, error) {
	list := &pkgv1.FunctionRevisionList{}
	if err := reader.List(ctx, list); err != nil {
		return nil, fmt.Errorf("cannot list the revisions of Function %q: %w", fn.Name, err)
	}
	return slices.DeleteFunc(list.Items, func(r pkgv1.FunctionRevision) bool {
		return !hasParentLabel(fn, &r) && !metav1.IsControlledBy(&r, fn) && r.Name != revisionName(fn)
	}), nil
}

func hasParentLabel(fn *pkgv1.Function, revision *pkgv1.FunctionRevision) bool {
	return revision.Labels[pkgv1.LabelParentPackage] == fn.Name
}

// owned returns the revisions that the Function controls.
func owned(fn *pkgv1.Function, revisions []pkgv1.FunctionRevision) []pkgv1.FunctionRevision {
	out := make([]pkgv1.FunctionRevision, 0, len(revisions))
	for i := range revisions {
		if metav1.IsControlledBy(&revisions[i], fn) {
			out = append(out, revisions[i])
		}
	}
	return out
}

func setConditions(fn *pkgv1.Function, conditions ...commonv1.Condition) {
	for _, c := range conditions {
		fn.Status.SetConditions(c.WithObservedGeneration(fn.Generation))
	}
}
