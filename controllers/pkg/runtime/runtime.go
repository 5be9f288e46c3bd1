// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/internal/adopt"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
)

// +kubebuilder:rbac:groups=pkg.crossplane.io,resources=functionrevisions/status,verbs=patch,roleName=crosswatch-package-manager

var revisionKind = pkgv1.GroupVersion.WithKind(pkgv1.KindFunctionRevision)

// runtimeReconciler runs active FunctionRevisions. It ignores revisions that no Function controls.
type runtimeReconciler struct {
	client       client.Client
	live         client.Reader
	objects      *objectManager
	certificates *certificateManager
	clock        clock.PassiveClock
}

func (r *runtimeReconciler) setupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).
		Named("function-runtime").
		For(&pkgv1.FunctionRevision{}).
		Watches(&appsv1.Deployment{}, adopt.EnqueueByLabel(labelRevision)).
		Watches(&corev1.Service{}, adopt.EnqueueByLabel(labelRevision)).
		Watches(&corev1.ServiceAccount{}, adopt.EnqueueByLabel(labelRevision)).
		Watches(&corev1.Secret{}, adopt.EnqueueByLabel(labelRevision)).
		Watches(&corev1.ServiceAccount{}, handler.EnqueueRequestsFromMapFunc(r.requestsForServiceAccount), builder.WithPredicates(deleteOnly)).
		Watches(&corev1.Secret{}, handler.EnqueueRequestsFromMapFunc(r.requestsForCA)).
		Watches(&v1beta1.DeploymentRuntimeConfig{}, handler.EnqueueRequestsFromMapFunc(r.configuredBy)).
		WithOptions(options()).
		Complete(r)
}

// requestsForCA maps the CA Secret to all revisions.
func (r *runtimeReconciler) requestsForCA(ctx context.Context, secret client.Object) []reconcile.Request {
	if secret.GetName() != CASecretName {
		return nil
	}
	return requestsFor(r.objects.revisions(ctx))
}

func (r *runtimeReconciler) configuredBy(ctx context.Context, config client.Object) []reconcile.Request {
	return requestsFor(r.objects.configuredBy(ctx, config.GetName()))
}

// requestsForServiceAccount maps a ServiceAccount to the revisions whose config names it.
func (r *runtimeReconciler) requestsForServiceAccount(ctx context.Context, account client.Object) []reconcile.Request {
	return requestsFor(slices.DeleteFunc(r.objects.revisions(ctx), func(revision pkgv1.FunctionRevision) bool {
		config, err := r.objects.configOf(ctx, &revision)
		if err != nil {
			return true // creating the config enqueues the revision
		}
		named, isNamed := buildServiceAccount(&revision, config)
		return !isNamed || named.Name != account.GetName()
	}))
}

// deleteOnly rejects create and update events.
var deleteOnly = predicate.Funcs{
	CreateFunc: func(event.CreateEvent) bool { return false },
	UpdateFunc: func(event.UpdateEvent) bool { return false },
}

func requestsFor(revisions []pkgv1.FunctionRevision) []reconcile.Request {
	requests := make([]reconcile.Request, 0, len(revisions))
	for i := range revisions {
		requests = append(requests, reconcile.Request{NamespacedName: types.NamespacedName{Name: revisions[i].Name}})
	}
	return requests
}

// Reconcile runs the revision if it is active, and stops it if it is not.
func (r *runtimeReconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	revision := &pkgv1.FunctionRevision{}
	err := r.client.Get(ctx, req.NamespacedName, revision)
	switch {
	case apierrors.IsNotFound(err):
		r.objects.forget(revisionKind, req.Name)
		return reconcile.Result{}, nil
	case err != nil:
		return reconcile.Result{}, fmt.Errorf("cannot get FunctionRevision %q: %w", req.Name, err)
	case revision.DeletionTimestamp != nil:
		return reconcile.Result{}, r.reconcileDelete(ctx, revision)
	case functionOwning(revision) == "":
		return reconcile.Result{}, nil
	}

	before := revision.DeepCopy()
	revision.Status.Capabilities = []string{pkgv1.CapabilityComposition}
	revision.Status.ResolvedImage = revision.Spec.Image
	revision.Status.TLSServerSecretName = revision.Spec.TLSServerSecretName
	r.setCondition(revision, commonv1.True(commonv1.TypeRevisionHealthy, commonv1.ReasonHealthyPackageRevision))
	var wait time.Duration
	if revision.Spec.DesiredState == pkgv1.RevisionActive {
		wait, err = r.reconcileActive(ctx, revision)
	} else {
		wait, err = r.reconcileInactive(ctx, revision)
	}
	return reconcile.Result{RequeueAfter: wait}, errors.Join(ignoreConflict(err), ignoreConflict(r.writeStatus(ctx, before, revision)))
}

// reconcileDelete removes the finalizer left by Crossplane's package manager, which no longer runs
// after a migration.
func (r *runtimeReconciler) reconcileDelete(ctx context.Context, revision *pkgv1.FunctionRevision) error {
	released := revision.DeepCopy()
	if !controllerutil.RemoveFinalizer(released, pkgv1.FinalizerRevision) {
		return nil
	}
	patch := client.MergeFromWithOptions(revision, client.MergeFromWithOptimisticLock{})
	if err := r.client.Patch(ctx, released, patch); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("cannot remove the finalizer of FunctionRevision %q: %w", revision.Name, err)
	}
	return nil
}

// reconcileActive applies the revision's runtime objects and reports failures in its condition. A
// failure does not clear the endpoint, because existing pods may still be serving.
func (r *runtimeReconciler) reconcileActive(ctx context.Context, revision *pkgv1.FunctionRevision) (time.Duration, error) {
	running, wait, err := r.ensure(ctx, revision)
	var notYetValid *caNotYetValidError
	switch {
	case errors.As(err, &notYetValid):
		r.setUnhealthy(revision, notYetValid.Error())
		return notYetValid.notBefore.Sub(r.clock.Now()), nil
	case errors.Is(err, errNoConfig) || errors.Is(err, errNoCA):
		r.setUnhealthy(revision, err.Error())
		return wait, nil // creating the missing object enqueues the revision
	case apierrors.IsConflict(err):
		return 0, err // conflicts are not reported in status
	case err != nil:
		r.setUnhealthy(revision, apierror.Text(err))
		return 0, err
	}
	if problem := unavailableReason(running); problem != "" {
		r.setUnhealthy(revision, problem)
		return wait, nil
	}
	return wait, r.markServing(ctx, revision, running)
}

// markServing publishes the revision's endpoint and, if that succeeds, marks the runtime healthy.
func (r *runtimeReconciler) markServing(ctx context.Context, revision *pkgv1.FunctionRevision, running *appsv1.Deployment) error {
	if revision.Status.Endpoint != r.endpointOf(revision) {
		if err := r.publishEndpoint(ctx, revision); err != nil {
			return err
		}
	}
	if revision.Status.Endpoint == r.endpointOf(revision) {
		r.setCondition(revision, commonv1.True(commonv1.TypeRuntimeHealthy, commonv1.ReasonHealthyPackageRuntime).WithMessage(degradedMessage(running)))
	}
	return nil
}

// ensure applies the revision's runtime objects. It returns the Deployment from before the apply
// and the time until certificate renewal. The certificate comes first, so that it is renewed even
// if the config is missing.
func (r *runtimeReconciler) ensure(ctx context.Context, revision *pkgv1.FunctionRevision) (*appsv1.Deployment, time.Duration, error) {
	secret, wait, err := r.certificates.serverSecret(ctx, revision)
	if err != nil {
		return nil, 0, err
	}
	config, err := r.objects.configOf(ctx, revision)
	if err != nil {
		return nil, wait, err
	}
	running, err := r.apply(ctx, revision, config, certificateHash(secret))
	return running, wait, attributeToConfig(err, config)
}

func (r *runtimeReconciler) apply(
	ctx context.Context, revision *pkgv1.FunctionRevision, config *v1beta1.DeploymentRuntimeConfig, certificates string,
) (*appsv1.Deployment, error) {
	parent := owner{kind: revisionKind, object: revision}
	account, named := buildServiceAccount(revision, config)
	var err error
	if named {
		err = r.objects.applyShared(ctx, parent, config.Name, account)
	} else {
		err = r.objects.apply(ctx, parent, account, &corev1.ServiceAccount{})
	}
	if err != nil {
		return nil, err
	}
	if err := r.objects.apply(ctx, parent, buildService(revision, revision.Name, config), &corev1.Service{}); err != nil {
		return nil, err
	}
	deployment, observed := buildDeployment(revision, config, account.Name, certificates), &appsv1.Deployment{}
	if err := r.objects.apply(ctx, parent, deployment, observed); err != nil {
		return nil, err
	}
	return observed, nil
}

// publishEndpoint sets the revision's endpoint if a pod is available. It uses a live read, because
// the cache may still hold a Deployment that was deleted while the revision was inactive. The
// endpoint is set once per activation. Until then the revision keeps any endpoint from Crossplane
// or an earlier installation, which may still work.
func (r *runtimeReconciler) publishEndpoint(ctx context.Context, revision *pkgv1.FunctionRevision) error {
	d := &appsv1.Deployment{}
	err := r.live.Get(ctx, types.NamespacedName{Namespace: r.objects.namespace, Name: revision.Name}, d)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("cannot get %s: %w", describe(d), err)
	}
	if problem := unavailableReason(d); problem != "" {
		r.setUnhealthy(revision, problem)
		return nil
	}
	revision.Status.Endpoint = r.endpointOf(revision)
	return nil
}

func (r *runtimeReconciler) endpointOf(revision *pkgv1.FunctionRevision) string {
	return fmt.Sprintf("dns:///%s.%s:%d", revision.Name, r.objects.namespace, port)
}

// reconcileInactive clears the revision's endpoint and deletes its runtime objects after
// DrainPeriod. The period starts at the condition's transition time, so it survives operator
// restarts.
func (r *runtimeReconciler) reconcileInactive(ctx context.Context, revision *pkgv1.FunctionRevision) (time.Duration, error) {
	remaining := remainingDrain(revision, r.clock.Now())
	revision.Status.Endpoint = ""
	r.setCondition(revision, commonv1.False(commonv1.TypeRuntimeHealthy, commonv1.ReasonInactivePackageRevision,
		"the revision is inactive; its Deployment is deleted one minute after deactivation"))
	parent := owner{kind: revisionKind, object: revision}
	secretName := ptr.Deref(revision.Spec.TLSServerSecretName, serverSecretName(revision.Name))
	retire := func(object client.Object, name string) error {
		// Restored objects are adopted even while draining, in case the revision is deleted first.
		if err := r.objects.adoptByName(ctx, parent, object, name); err != nil || remaining > 0 {
			return err
		}
		return r.objects.remove(ctx, parent, object, name)
	}
	return remaining, errors.Join(
		retire(&appsv1.Deployment{}, revision.Name),
		retire(&corev1.Service{}, revision.Name),
		retire(&corev1.ServiceAccount{}, revision.Name),
		retire(&corev1.Secret{}, secretName),
	)
}

func (r *runtimeReconciler) setUnhealthy(revision *pkgv1.FunctionRevision, message string) {
	r.setCondition(revision, commonv1.False(commonv1.TypeRuntimeHealthy, commonv1.ReasonUnhealthyPackageRuntime, message))
}

func (r *runtimeReconciler) setCondition(revision *pkgv1.FunctionRevision, c commonv1.Condition) {
	c.LastTransitionTime = metav1.NewTime(r.clock.Now())
	revision.Status.SetConditions(c.WithObservedGeneration(revision.Generation))
}

func (r *runtimeReconciler) writeStatus(ctx context.Context, before, revision *pkgv1.FunctionRevision) error {
	if equality.Semantic.DeepEqual(before.Status, revision.Status) {
		return nil
	}
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	if err := r.client.Status().Patch(ctx, revision, patch); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("cannot write the status of FunctionRevision %q: %w", revision.Name, err)
	}
	return nil
}
