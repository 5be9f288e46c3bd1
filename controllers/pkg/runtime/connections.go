// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

// +kubebuilder:rbac:groups=pkg.crossplane.io,resources=functions;functionrevisions,verbs=list;watch
// +kubebuilder:rbac:groups="",namespace=crossplane-system,resources=secrets,resourceNames=crossplane-tls-client,verbs=list;watch

// Connections is the pool of gRPC connections to functions.
type Connections interface {
	// Forget closes the function's connection after in-flight calls have finished.
	Forget(function string)
	// Remove does the same for a function that is no longer installed.
	Remove(function string)
}

// Responses is the cache of function responses.
type Responses interface {
	// Forget evicts the function's cached responses.
	Forget(function string)
}

// connectionReconciler closes the connection to a function when the function changes.
type connectionReconciler struct {
	client      client.Reader
	connections Connections
	// responses is nil if the function runtime is external. Otherwise a completed rollout evicts
	// the function's responses and closes its connection, because the old pods may be configured
	// differently and keep serving while they terminate.
	responses Responses
	// rolledOut is notified after the responses have been evicted.
	rolledOut chan<- event.GenericEvent
}

// Reconcile closes the connection to the named function.
func (r *connectionReconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	key := req.NamespacedName
	installed := client.Object(&pkgv1.Function{})
	if pkgv1.IsDigestID(req.Name) {
		key.Name = pkgv1.ExternalRevisionName(req.Name)
		installed = &pkgv1.FunctionRevision{}
	}
	err := r.client.Get(ctx, key, installed)
	switch {
	case apierrors.IsNotFound(err):
		r.connections.Remove(req.Name)
		return reconcile.Result{}, nil
	case err != nil:
		return reconcile.Result{}, fmt.Errorf("cannot read Function %q: %w", req.Name, err)
	}
	r.connections.Forget(req.Name)
	return reconcile.Result{}, nil
}

func (r *connectionReconciler) setupWithManager(mgr ctrl.Manager) error {
	b := ctrl.NewControllerManagedBy(mgr).
		Named("function").
		For(&pkgv1.Function{}).
		Watches(&pkgv1.FunctionRevision{}, handler.EnqueueRequestsFromMapFunc(requestsForFunctionID))
	if r.responses != nil {
		b = b.Watches(&appsv1.Deployment{}, handler.EnqueueRequestsFromMapFunc(r.onRollout), builder.WithPredicates(rolloutCompleted))
	}
	return b.Complete(r)
}

func (r *connectionReconciler) onRollout(ctx context.Context, deployment client.Object) []reconcile.Request {
	requests := requestsForLabel(deployment, labelFunction)
	revision := &pkgv1.FunctionRevision{}
	if r.client.Get(ctx, client.ObjectKey{Name: deployment.GetLabels()[LabelRevision]}, revision) == nil && pkgv1.IsExternal(revision) {
		requests = requestsForFunctionID(ctx, revision)
	}
	for _, req := range requests {
		r.responses.Forget(req.Name)
		select {
		case r.rolledOut <- event.GenericEvent{Object: &pkgv1.Function{ObjectMeta: metav1.ObjectMeta{Name: req.Name}}}:
		case <-ctx.Done():
		}
	}
	return requests
}

// rolloutCompleted accepts the Deployment update that completes a rollout.
var rolloutCompleted = predicate.Funcs{
	CreateFunc: func(event.CreateEvent) bool { return false },
	DeleteFunc: func(event.DeleteEvent) bool { return false },
	UpdateFunc: func(e event.UpdateEvent) bool {
		before, oldOK := e.ObjectOld.(*appsv1.Deployment)
		after, newOK := e.ObjectNew.(*appsv1.Deployment)
		return oldOK && newOK && !rolledOut(before) && rolledOut(after)
	},
}

func requestsForFunctionID(_ context.Context, revision client.Object) []reconcile.Request {
	return []reconcile.Request{{NamespacedName: client.ObjectKey{Name: revision.(*pkgv1.FunctionRevision).FunctionID()}}}
}

func requestsForLabel(object client.Object, label string) []reconcile.Request {
	name := object.GetLabels()[label]
	if name == "" {
		return nil
	}
	return []reconcile.Request{{NamespacedName: client.ObjectKey{Name: name}}}
}
