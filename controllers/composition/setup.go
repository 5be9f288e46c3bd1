// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composition

import (
	"errors"
	"fmt"
	"time"

	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/adopt"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
)

// +kubebuilder:rbac:groups=apiextensions.crossplane.io,resources=compositions,verbs=get;list;watch
// +kubebuilder:rbac:groups=apiextensions.crossplane.io,resources=compositionrevisions,verbs=list;watch;create;patch
// +kubebuilder:rbac:groups=apiextensions.crossplane.io,resources=compositionrevisions/status,verbs=patch

// The OwnerReferencesPermissionEnforcement admission plugin requires this for blockOwnerDeletion.
// +kubebuilder:rbac:groups=apiextensions.crossplane.io,resources=compositions/finalizers,verbs=update

const (
	minRetryDelay = 100 * time.Millisecond
	maxRetryDelay = 30 * time.Second
)

// Config holds the controllers' dependencies. All fields are required.
type Config struct {
	// Client reads from the cache and writes to the API server.
	Client client.Client
	// Live reads revisions from the API server before one is numbered.
	Live   client.Reader
	Events events.EventRecorder
}

func (c Config) validate() error {
	switch {
	case c.Client == nil:
		return errors.New("cannot reconcile Compositions without a client")
	case c.Live == nil:
		return errors.New("cannot reconcile Compositions without a live reader")
	case c.Events == nil:
		return errors.New("cannot reconcile Compositions without an event recorder")
	}
	return nil
}

// Setup adds the Composition and CompositionRevision controllers to the manager.
func Setup(mgr ctrl.Manager, c Config) error {
	if err := c.validate(); err != nil {
		return err
	}
	c.Client = client.WithFieldOwner(c.Client, v1.ClientSideManager)
	err := ctrl.NewControllerManagedBy(mgr).
		Named("revisions/composition.apiextensions.crossplane.io").
		For(&v1.Composition{}).
		Watches(&v1.CompositionRevision{}, adopt.EnqueueByLabel(v1.LabelCompositionName)).
		WithOptions(options()).
		Complete(patch.RequeueStale(&reconciler{client: c.Client, live: c.Live, events: c.Events}))
	if err != nil {
		return fmt.Errorf("cannot set up the Composition controller: %w", err)
	}

	v := &validator{client: c.Client}
	err = ctrl.NewControllerManagedBy(mgr).
		Named("revision/compositionrevision.apiextensions.crossplane.io").
		For(&v1.CompositionRevision{}).
		Watches(&pkgv1.FunctionRevision{}, handler.EnqueueRequestsFromMapFunc(v.mapFunctionRevision)).
		WithOptions(options()).
		Complete(patch.RequeueStale(v))
	if err != nil {
		return fmt.Errorf("cannot set up the CompositionRevision controller: %w", err)
	}
	return nil
}

func options() controller.Options {
	return controller.Options{
		MaxConcurrentReconciles: 2,
		RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](minRetryDelay, maxRetryDelay),
	}
}
