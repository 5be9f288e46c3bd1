// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/watch"
)

// resourceNames authorizes list and watch only with a metadata.name field selector, so the operator
// cannot read other configurations.
// +kubebuilder:rbac:groups=admissionregistration.k8s.io,resources=validatingwebhookconfigurations,resourceNames=crosswatch-validation;crosswatch-deletion,verbs=list;watch;patch

const fieldOwner = client.FieldOwner("crosswatch.io/webhooks")

// debounce is how long changes are batched before the configurations are updated.
const debounce = time.Second

// recheck is the requeue interval until every XR has been reconciled since startup.
const recheck = 2 * time.Second

// configurator reconciles the ValidatingWebhookConfigurations. It runs only on the leader.
type configurator struct {
	client       client.Client
	caches       map[string]cache.Cache // single-object caches, by configuration name
	engine       Engine
	group        v1.Group
	certificates *Certificates
	validated    []schema.GroupVersionResource
	endpoint     endpoint // bundle is not set
	operator     string   // the operator's username; resolved on first use
}

func (c *configurator) setUp(mgr ctrl.Manager) error {
	changes := make(chan event.GenericEvent)
	watchChanges := manager.RunnableFunc(func(ctx context.Context) error {
		c.watchChanges(ctx, changes)
		return nil
	})
	if err := mgr.Add(watchChanges); err != nil {
		return err
	}
	item := func(context.Context, client.Object) []reconcile.Request { return []reconcile.Request{{}} }
	b := ctrl.NewControllerManagedBy(mgr).
		Named("webhooks").
		WatchesRawSource(source.Channel(changes, handler.EnqueueRequestsFromMapFunc(item))).
		WithOptions(controller.Options{
			RateLimiter: workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](100*time.Millisecond, 30*time.Second),
		})
	for _, cached := range c.caches {
		b = b.WatchesRawSource(source.Kind[client.Object](cached, &admissionv1.ValidatingWebhookConfiguration{}, handler.EnqueueRequestsFromMapFunc(item)))
	}
	return b.Complete(c)
}

// watchChanges sends an event at startup and whenever the referenced resources or the CA bundle
// change, until ctx is canceled.
func (c *configurator) watchChanges(ctx context.Context, changes chan<- event.GenericEvent) {
	for {
		_, referenced := c.engine.Referenced()
		_, trusted := c.certificates.Bundle()
		select {
		case changes <- event.GenericEvent{Object: &metav1.PartialObjectMetadata{}}:
		case <-ctx.Done():
			return
		}
		select {
		case <-referenced:
		case <-trusted:
		case <-ctx.Done():
			return
		}
		select {
		case <-time.After(debounce):
		case <-ctx.Done():
			return
		}
	}
}

// Reconcile syncs all configurations.
func (c *configurator) Reconcile(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
	r := c.endpoint
	if r.bundle, _ = c.certificates.Bundle(); len(r.bundle) == 0 {
		return reconcile.Result{}, nil // loading the bundle triggers a reconcile
	}
	if err := c.resolveUsername(ctx); err != nil {
		return reconcile.Result{}, err
	}
	resources, _ := c.engine.Referenced()
	result := reconcile.Result{}
	if !c.engine.AllReconciled(ctx) || c.engine.IncompleteXRs() > 0 {
		// The trackers are incomplete after a restart or failover, so keep the existing rules.
		resources, result.RequeueAfter = merge(resources, c.covered(ctx)), recheck
	}
	if omitted := len(resources) - maxResources; omitted > 0 {
		ctrl.LoggerFrom(ctx).Info("XRs depend on more kinds than the deletion webhook can cover", "covered", maxResources, "omitted", omitted)
	}
	var usageErr error
	if c.caches[UsageName] != nil {
		usageErr = c.apply(ctx, UsageName, usageWebhooks(r))
	}
	return result, errors.Join(
		usageErr,
		c.apply(ctx, ValidationName, append(validationWebhooks(r, c.validated), impactWebhook(r, c.group))),
		c.apply(ctx, DeletionName, deletionWebhooks(r, c.operator, resources)),
	)
}

// covered returns the resources that the deletion webhook currently matches.
func (c *configurator) covered(ctx context.Context) []schema.GroupResource {
	live := &admissionv1.ValidatingWebhookConfiguration{}
	if err := c.caches[DeletionName].Get(ctx, client.ObjectKey{Name: DeletionName}, live); err != nil {
		return nil // apply reports this error
	}
	var all []schema.GroupResource
	for _, webhook := range live.Webhooks {
		for _, rule := range webhook.Rules {
			for _, resource := range rule.Resources {
				all = append(all, schema.GroupResource{Group: rule.APIGroups[0], Resource: resource})
			}
		}
	}
	return all
}

// merge returns the sorted union of a and b.
func merge(a, b []schema.GroupResource) []schema.GroupResource {
	all := slices.Concat(a, b)
	slices.SortFunc(all, watch.CompareResources)
	return slices.Compact(all)
}

// resolveUsername looks up the operator's username once.
func (c *configurator) resolveUsername(ctx context.Context) error {
	if c.operator != "" {
		return nil
	}
	review := &authenticationv1.SelfSubjectReview{}
	if err := c.client.Create(ctx, review); err != nil {
		return fmt.Errorf("cannot determine the operator's username: %w", err)
	}
	c.operator = review.Status.UserInfo.Username
	return nil
}

// apply patches the configuration if its webhooks differ from want.
func (c *configurator) apply(ctx context.Context, name string, want []admissionv1.ValidatingWebhook) error {
	live := &admissionv1.ValidatingWebhookConfiguration{}
	err := c.caches[name].Get(ctx, client.ObjectKey{Name: name}, live)
	switch {
	case apierrors.IsNotFound(err):
		return reconcile.TerminalError(fmt.Errorf("ValidatingWebhookConfiguration %q is missing: install it from config/webhook", name))
	case err != nil:
		return fmt.Errorf("cannot get ValidatingWebhookConfiguration %q: %w", name, err)
	case equality.Semantic.DeepEqual(live.Webhooks, want):
		return nil
	}
	// A merge patch replaces the whole list. An apply would keep the webhooks that another field
	// manager owns, such as the tool that restored the configuration.
	patch := client.MergeFrom(live.DeepCopy())
	live.Webhooks = want
	if err := c.client.Patch(ctx, live, patch, fieldOwner); err != nil {
		return fmt.Errorf("cannot apply ValidatingWebhookConfiguration %q: %w", name, err)
	}
	return nil
}
