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
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	utilvalidation "k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/kube/drift"
	"github.com/crosswatch-io/crosswatch/internal/kube/enqueue"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/internal/protection/consent"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// resourceNames authorizes list and watch only with a metadata.name field selector, so the operator
// cannot read other configurations.
// +kubebuilder:rbac:groups=admissionregistration.k8s.io,resources=validatingwebhookconfigurations,resourceNames=crosswatch-validation;crosswatch-deletion,verbs=list;watch;patch

const fieldOwner = client.FieldOwner("crosswatch.io/webhooks")

// debounce is how long changes are batched before the configurations are updated.
const debounce = time.Second

// recheck is the requeue interval until every XR has been reconciled since startup.
const recheck = 2 * time.Second

// configurator reconciles the ValidatingWebhookConfigurations. It runs on the leader of each shard.
type configurator struct {
	client       client.Client
	caches       map[string]cache.Cache // single-object caches, by configuration name
	engine       Engine
	converged    func() bool
	kinds        servedKinds
	topology     shard.TopologyFunc
	certificates *Certificates
	tokens       *tokens
	validated    []schema.GroupVersionResource
	endpoint     endpoint // bundle and token are not set
	username     consent.UsernameFunc
	operator     string // the result of username
	drift        drift.Judge

	checksProviders bool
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
	// A provider installs hundreds of CRDs at once.
	type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]
	debounced := handler.Funcs{
		CreateFunc: func(_ context.Context, _ event.CreateEvent, q queue) { q.AddAfter(reconcile.Request{}, debounce) },
		DeleteFunc: func(_ context.Context, _ event.DeleteEvent, q queue) { q.AddAfter(reconcile.Request{}, debounce) },
	}
	b := ctrl.NewControllerManagedBy(mgr).
		Named("webhooks").
		WatchesRawSource(source.Channel(changes, handler.EnqueueRequestsFromMapFunc(item))).
		Watches(&v1.CompositeResourceDefinition{}, handler.EnqueueRequestsFromMapFunc(item), builder.WithPredicates(predicate.Or[client.Object](predicate.LabelChangedPredicate{}, predicate.GenerationChangedPredicate{}))).
		Watches(&v1alpha1.ProtectionPolicy{}, handler.EnqueueRequestsFromMapFunc(item)).
		WatchesMetadata(&extv1.CustomResourceDefinition{}, debounced).
		WithOptions(enqueue.Options(1))
	if c.checksProviders && c.endpoint.shard == shard.Default {
		b = b.Watches(&pkgv1.Provider{}, handler.EnqueueRequestsFromMapFunc(item), builder.WithPredicates(predicate.GenerationChangedPredicate{}))
	}
	for _, cached := range c.caches {
		b = b.WatchesRawSource(source.Kind[client.Object](cached, &admissionv1.ValidatingWebhookConfiguration{}, handler.EnqueueRequestsFromMapFunc(item)))
	}
	return b.Complete(patch.RequeueStale(c))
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
	r.bundle, _ = c.certificates.Bundle()
	if len(r.bundle) == 0 {
		return reconcile.Result{}, nil // loading the bundle triggers a reconcile
	}
	var err error
	if c.operator, err = c.username(ctx); err != nil {
		return reconcile.Result{}, err
	}
	t, err := c.topology(ctx)
	if err != nil {
		return reconcile.Result{}, err
	}
	result := reconcile.Result{}
	var usageErr, validationErr error
	if t.Self == shard.Default {
		usageErr = c.update(ctx, UsageName, func([]admissionv1.ValidatingWebhook) []admissionv1.ValidatingWebhook { return usageWebhooks(r) })
		validationErr = c.syncValidation(ctx, r, t.XRDs)
		result.RequeueAfter = max(time.Until(c.kinds.expires), debounce)
	}
	complete := c.converged()
	if !complete {
		result.RequeueAfter = recheck
	}
	deletionErr := c.update(ctx, DeletionName, func(live []admissionv1.ValidatingWebhook) []admissionv1.ValidatingWebhook {
		r.token = c.tokens.choose(live)
		return c.deletionConfiguration(r, t, live, c.deletionResources(ctx, live, complete))
	})
	if err := errors.Join(usageErr, validationErr, deletionErr); err != nil {
		return reconcile.Result{}, err
	}
	return result, nil
}

// syncValidation updates ValidationName even if discovery fails, because the CA bundle may have changed.
func (c *configurator) syncValidation(ctx context.Context, e endpoint, xrds []v1.CompositeResourceDefinition) error {
	rules, err := consent.ReadRules(ctx, c.client)
	if err != nil {
		return err
	}
	crds, err := consent.CustomResources(ctx, c.client)
	if err != nil {
		return err
	}
	var providers pkgv1.ProviderList
	if c.checksProviders {
		if err := c.client.List(ctx, &providers, client.UnsafeDisableDeepCopy); err != nil {
			return fmt.Errorf("cannot list Providers: %w", err)
		}
	}
	inUse := len(xrds) > 0 || len(providers.Items) > 0
	c.kinds.refresh(ctx, crds)
	return c.update(ctx, ValidationName, func(live []admissionv1.ValidatingWebhook) []admissionv1.ValidatingWebhook {
		e.token = c.tokens.choose(live)
		// The guard fails closed for all namespaces, so an installation that was never used must not
		// leave it behind. Once registered, it stays, because composed resources can outlive their XRD.
		if !inUse && !hasGuard(live) {
			return c.validationConfiguration(e, xrds)
		}
		protected := c.kinds.protected(rules, covered(live, ProtectedDataWebhook))
		return append(c.validationConfiguration(e, xrds), guardWebhooks(e, c.operator, protected, crds, sets.New(definedResources(xrds)...))...)
	})
}

// validationConfiguration returns the webhooks of the default shard that do not depend on XRs.
func (c *configurator) validationConfiguration(e endpoint, xrds []v1.CompositeResourceDefinition) []admissionv1.ValidatingWebhook {
	all := append(validationWebhooks(e, c.validated), impactWebhook(e), teardownWebhook(e, c.operator), keptWebhook(e))
	all = append(all, finalizerWebhooks(e, c.operator, xrds)...)
	all = append(all, annotationsWebhook(e, c.operator))
	if c.checksProviders {
		all = append(all, providerWebhook(e, c.operator))
	}
	return all
}

// deletionResources returns the resources that this shard's deletion webhook must match.
func (c *configurator) deletionResources(ctx context.Context, live []admissionv1.ValidatingWebhook, complete bool) []schema.GroupResource {
	resources, _ := c.engine.Referenced()
	// The trackers are incomplete after a restart or failover, so keep the existing rules.
	if !complete {
		resources = merge(resources, covered(live, webhookName("deletion", c.endpoint.shard)))
	}
	if omitted := len(resources) - maxResources; omitted > 0 {
		ctrl.LoggerFrom(ctx).Info("XRs depend on more kinds than the deletion webhook can cover", "covered", maxResources, "omitted", omitted)
	}
	return resources
}

// definedResources returns the resources of XRs and claims.
func definedResources(xrds []v1.CompositeResourceDefinition) []schema.GroupResource {
	var all []schema.GroupResource
	for i := range xrds {
		for _, kind := range xcrd.KindsOf(&xrds[i]) {
			// One invalid XRD must not make the API server reject the whole configuration.
			if resource := kind.Resource().GroupResource(); len(utilvalidation.IsDNS1123Subdomain(resource.String())) == 0 {
				all = append(all, resource)
			}
		}
	}
	return all
}

// deletionConfiguration returns the webhooks of all shards, given the resources of this one.
func (c *configurator) deletionConfiguration(e endpoint, t shard.Topology, live []admissionv1.ValidatingWebhook, resources []schema.GroupResource) []admissionv1.ValidatingWebhook {
	own := deletionWebhooks(e, c.operator, resources)
	if t.Self != shard.Default {
		own = append(own, impactWebhook(e))
	}
	return replaceOwn(t, live, own)
}

// covered returns the resources that the named webhook matches.
func covered(webhooks []admissionv1.ValidatingWebhook, name string) []schema.GroupResource {
	i := slices.IndexFunc(webhooks, func(w admissionv1.ValidatingWebhook) bool { return w.Name == name })
	if i < 0 {
		return nil
	}
	var all []schema.GroupResource
	for _, rule := range webhooks[i].Rules {
		for _, resource := range rule.Resources {
			all = append(all, schema.GroupResource{Group: rule.APIGroups[0], Resource: resource})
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

// update patches the configuration if its webhooks differ from the desired ones. desired must not modify the live ones.
func (c *configurator) update(ctx context.Context, name string, desired func(live []admissionv1.ValidatingWebhook) []admissionv1.ValidatingWebhook) error {
	live := &admissionv1.ValidatingWebhookConfiguration{}
	err := c.caches[name].Get(ctx, client.ObjectKey{Name: name}, live)
	switch {
	case apierrors.IsNotFound(err):
		return reconcile.TerminalError(fmt.Errorf("ValidatingWebhookConfiguration %q is missing: install it from config/webhook", name))
	case err != nil:
		return fmt.Errorf("cannot get ValidatingWebhookConfiguration %q: %w", name, err)
	}
	want, written := keepAdditions(ctx, &c.drift, live, desired(live.Webhooks))
	// A merge patch replaces the whole list. An apply would keep the webhooks that another field
	// manager owns, such as the tool that restored the configuration.
	if err := patch.Object(ctx, c.client, live, func() { live.Webhooks = want }, fieldOwner); err != nil {
		return fmt.Errorf("cannot apply ValidatingWebhookConfiguration %q: %w", name, err)
	}
	written()
	return nil
}
