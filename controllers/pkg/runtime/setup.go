// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/pki"
)

const (
	minRetryDelay = 100 * time.Millisecond
	maxRetryDelay = 30 * time.Second
)

// Config holds the dependencies of the controllers. All fields except the last two are required.
type Config struct {
	// Client reads from the cache, and writes.
	Client      client.Client
	Connections Connections
	Responses   Responses
	// RolledOut receives each Function whose changed pod template has rolled out, after its cached
	// responses were evicted. Sends block, so the channel must have a reader.
	RolledOut chan<- event.GenericEvent
	// WatchRollouts watches the Deployments of Functions even if Runtime is nil.
	WatchRollouts bool
	// Runtime is nil if another shard runs the packages, or the package manager is disabled.
	Runtime *Workloads
}

// Workloads configures how packages are run. Only Kinds and ServiceAccount are optional.
type Workloads struct {
	// Live reads from the API server, bypassing the cache.
	Live client.Reader
	// Dynamic applies objects.
	Dynamic dynamic.Interface
	// Namespace is where packages run. The cache must hold its Deployments, Services,
	// ServiceAccounts and labeled Secrets with their managed fields, and its labeled pods.
	Namespace string
	Lifetimes pki.Lifetimes
	Metrics   *pki.Metrics
	Clock     clock.PassiveClock
	// Kinds lists the kinds of package to run: Providers, Functions, both or neither.
	Kinds []*pkgv1.PackageKind
	// ServiceAccount names the operator's ServiceAccount, whose pull secrets packages inherit.
	ServiceAccount string
}

func (c Config) validate() error {
	switch {
	case c.Client == nil:
		return errors.New("cannot reconcile Functions without a client")
	case c.Connections == nil:
		return errors.New("cannot reconcile Functions without connections")
	case c.Responses == nil:
		return errors.New("cannot reconcile Functions without responses")
	case c.RolledOut == nil:
		return errors.New("cannot reconcile Functions without a channel for rollout events")
	case c.Runtime == nil:
		return nil
	}
	return c.Runtime.validate()
}

func (c *Workloads) validate() error {
	switch {
	case c.Live == nil:
		return errors.New("cannot run packages without a live reader")
	case c.Dynamic == nil:
		return errors.New("cannot run packages without a dynamic client")
	case c.Namespace == "":
		return errors.New("cannot run packages without a namespace")
	case c.Clock == nil:
		return errors.New("cannot run packages without a clock")
	}
	if err := c.Lifetimes.Validate(); err != nil {
		return fmt.Errorf("cannot run packages: %w", err)
	}
	return nil
}

type managedController interface {
	setupWithManager(mgr ctrl.Manager) error
}

// Setup adds the package runtime controllers to the manager.
func Setup(mgr ctrl.Manager, c Config) error {
	if err := c.validate(); err != nil {
		return err
	}
	connections := &connectionReconciler{client: c.Client, connections: c.Connections}
	controllers := []managedController{connections}
	if c.Runtime != nil || c.WatchRollouts {
		connections.rollouts = &rolloutHandler{
			client: c.Client, connections: c.Connections, responses: c.Responses, rolledOut: c.RolledOut, changed: sets.New[string](),
		}
	}
	if c.Runtime != nil {
		controllers = append(controllers, newRuntime(c, mgr.GetEventRecorder(ManagedBy))...)
	}
	for _, controller := range controllers {
		if err := controller.setupWithManager(mgr); err != nil {
			return fmt.Errorf("cannot set up the package runtime controllers: %w", err)
		}
	}
	return nil
}

func newRuntime(c Config, recorder events.EventRecorder) []managedController {
	r := c.Runtime
	o := &objectManager{client: c.Client, live: r.Live, applier: apply.NewApplier(r.Dynamic), namespace: r.Namespace}
	certs := &certificateManager{client: c.Client, live: r.Live, namespace: r.Namespace, lifetimes: r.Lifetimes, clock: r.Clock}
	controllers := make([]managedController, 0, len(r.Kinds)+1)
	for _, kind := range r.Kinds {
		controllers = append(controllers, &runtimeReconciler{
			kind: kind, client: c.Client, live: r.Live, objects: o, certificates: certs, clock: r.Clock, events: recorder, operatorAccount: r.ServiceAccount,
		})
	}
	return append(controllers, &caReconciler{client: c.Client, certificates: certs, metrics: r.Metrics})
}

func options() controller.Options {
	return controller.Options{
		MaxConcurrentReconciles: 2,
		RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](minRetryDelay, maxRetryDelay),
	}
}

// sooner returns the shorter of two delays, treating zero as unset.
func sooner(a, b time.Duration) time.Duration {
	if a == 0 {
		return b
	}
	if b == 0 {
		return a
	}
	return min(a, b)
}
