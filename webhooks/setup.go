// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"errors"
	"fmt"
	"net/url"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/metadata"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/kube/event"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/internal/listen"
	"github.com/crosswatch-io/crosswatch/internal/pki"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/protection/consent"
	"github.com/crosswatch-io/crosswatch/internal/protection/schemachange"
	"github.com/crosswatch-io/crosswatch/internal/xr/validation"
)

// Engine provides the dependencies of XRs.
type Engine interface {
	RequiredBy(kind schema.GroupKind, obj metav1.Object) engine.Dependents
	ContentsRequiredBy(ctx context.Context, namespace string) engine.Dependents
	// Referenced returns the resources that the deletion webhook must cover, and a channel that is
	// closed when they change.
	Referenced() (resources []schema.GroupResource, changed <-chan struct{})
}

// FunctionChecker validates Functions and DeploymentRuntimeConfigs against the runtime that would
// run them. Violations deny the request; an error means that the check could not be completed.
// Implementations must be safe for concurrent use.
type FunctionChecker interface {
	Check(ctx context.Context, fn *pkgv1.Function) (violations, warnings []string, err error)
	CheckConfig(ctx context.Context, config *v1beta1.DeploymentRuntimeConfig) (violations, warnings []string, err error)
}

// Config configures the webhooks. All fields except Listen, URL, ClientAuth, Secret, Functions,
// Providers and Usages are required.
type Config struct {
	// Shard is the replica's shard. Any but the default serves only the deletion and impact webhooks.
	Shard    shard.Name
	Topology shard.TopologyFunc
	// Address is the host:port to listen on.
	Address string
	// Listen, if set, replaces TCP.
	Listen listen.Func
	// URL is the base URL that the API server calls. Its host must be a DNS name. If it is empty,
	// the Services in Namespace are used.
	URL string
	// ClientAuth restricts the clients of the server.
	ClientAuth ClientAuth
	// Namespace is the operator's namespace.
	Namespace string
	// Secret names an externally managed TLS Secret in Namespace. If it is empty, the operator
	// issues its own certificates.
	Secret    string
	Lifetimes Lifetimes
	Metrics   *pki.Metrics
	Clock     clock.Clock

	// Client reads the operator's kinds from the cache and writes to the API server.
	Client client.Client
	// Live reads from the API server.
	Live client.Reader
	// Caches holds a single-object cache for each of ValidationName, DeletionName and UsageName.
	// A named shard needs only DeletionName.
	Caches    map[string]cache.Cache
	Discovery *discovery.DiscoveryClient
	Metadata  metadata.Interface
	Dynamic   dynamic.Interface
	Events    event.Recorder
	Lister    schemachange.Lister
	Engine    Engine
	// XRs returns the store.Summaries of an XRD's XRs. A standby replica has none.
	XRs func(xrd string) []*unstructured.Unstructured
	// Consent serves the guard webhooks. It needs no Providers, which have their own webhook.
	Consent *consent.Checker
	// Usages is required in the default shard, and unused in the others.
	Usages UsageIndex
	// IsSynced reports whether the cache has synced.
	IsSynced func() bool
	// Converged reports whether all XRs have been reconciled since this replica became their leader.
	Converged func() bool
	// Functions is nil if the package manager is disabled. Their webhooks are then disabled.
	Functions FunctionChecker
	// Providers is nil if the package manager is disabled. Their webhook is then disabled.
	Providers *consent.Providers
	// Operations enables the validation of Operations, CronOperations and WatchOperations.
	Operations bool
}

// Setup adds the webhook server, its readiness check and the configuration controller to the
// manager.
func Setup(mgr ctrl.Manager, c Config) error {
	if err := c.Lifetimes.validate(); err != nil {
		return err
	}
	names := hosts(c.Namespace, c.Shard)
	if c.URL != "" {
		target, err := url.Parse(c.URL)
		if err != nil {
			return fmt.Errorf("cannot parse the webhook URL: %w", err)
		}
		names = []string{target.Hostname()}
	}
	certs := NewCertificates(CertificatesConfig{
		Reader: c.Live, Writer: c.Client, Namespace: c.Namespace, Secret: c.Secret,
		Hosts: names, Lifetimes: c.Lifetimes, Clock: c.Clock, Log: mgr.GetLogger().WithName("webhooks"),
		Name: "webhook", Metrics: c.Metrics,
	})
	tokens := newTokens(c.Shard, c.Caches, c.Clock)
	s, err := newServer(c.Address, c.Listen, certs, c.ClientAuth, tokens, mgr.GetLogger().WithName("webhooks"))
	if err != nil {
		return fmt.Errorf("cannot serve webhooks at %q: %w", c.Address, err)
	}
	isVisible, err := newVisibility(mgr, c.Namespace)
	if err != nil {
		return fmt.Errorf("cannot create the webhooks' authorizer: %w", err)
	}
	username := consent.NewUsernameFunc(c.Client)
	c.registerDeletions(s, isVisible)
	var validated []schema.GroupVersionResource
	if c.Shard == shard.Default {
		validated = c.register(s, isVisible, username)
	}
	reconciler := &configurator{
		client: c.Client, caches: c.Caches, engine: c.Engine, certificates: certs, validated: validated, checksProviders: c.Providers != nil,
		endpoint: endpoint{namespace: c.Namespace, url: c.URL, shard: c.Shard}, topology: c.Topology, username: username, converged: c.Converged,
		tokens: tokens, kinds: servedKinds{discover: func(ctx context.Context) (consent.Served, error) { return consent.Discover(ctx, c.Discovery) }},
	}
	if err := errors.Join(mgr.Add(s), mgr.AddReadyzCheck("webhooks", s.ready), reconciler.setUp(mgr)); err != nil {
		return fmt.Errorf("cannot set up the webhooks: %w", err)
	}
	return nil
}

func allowSilently() admission.Response { return admission.Allowed("") }

// registerDeletions registers the handlers that check deletions against this shard's XRs.
func (c *Config) registerDeletions(s *server, isVisible visibility) {
	required := withShardName(c.Shard, &deletionHandler{engine: c.Engine, isVisible: isVisible})
	s.Register(deletionPath, &admission.Webhook{Handler: newFailOpenHandler(required, func() bool { return true }, allowSilently)})
	impact := withShardName(c.Shard, &impactHandler{client: c.Client, live: c.Live, xrs: c.XRs})
	s.Register(impactPath, &admission.Webhook{Handler: newFailOpenHandler(impact, c.IsSynced, allowSilently)})
}

// register registers the cluster-wide handlers and returns the validated resources.
func (c *Config) register(s *server, isVisible visibility, username consent.UsernameFunc) []schema.GroupVersionResource {
	type validated struct {
		kind    schema.GroupVersionResource
		handler admission.Handler
	}
	xrds := xrdValidator(validation.NewXRDChecker(c.Client, c.Live, c.Discovery.RESTClient()), c.Client, c.Dynamic, schemachange.Stored(c.Lister))
	watchPolicies := withPathWarnings(watchPolicyValidator(c.Client), c.servedSchemas).withLocalCheck(watchPolicyViolations)
	discover := validation.NewDiscoverFunc(c.Discovery)
	all := []validated{
		{
			v1.GroupVersion.WithResource("compositeresourcedefinitions"),
			&shardLabelHandler{leases: c.Client, namespace: c.Namespace, clock: c.Clock, next: xrds.withLocalCheck(validation.XRDViolations)},
		},
		{v1.GroupVersion.WithResource("compositions"), compositionValidator(c.Client, c.Discovery).withLocalCheck(compositionViolations)},
		{watchPoliciesResource, withKindCheck(discover, validation.WatchPolicyKinds, watchPolicies)},
		{v1alpha1.GroupVersion.WithResource("rolloutpolicies"), rolloutValidator(c.Client)},
		{protectionPoliciesResource, withKindCheck(discover, validation.ProtectionPolicyKinds, protectionValidator())},
	}
	if c.Functions != nil {
		all = append(all,
			validated{pkgv1.GroupVersion.WithResource("functions"), newValidator(c.Functions.Check)},
			validated{v1beta1.GroupVersion.WithResource("deploymentruntimeconfigs"), newValidator(c.Functions.CheckConfig)},
		)
	}
	if c.Operations {
		checker := &operationChecker{referenceChecker{client: c.Client, discovery: c.Discovery}, c.Clock}
		all = append(all,
			validated{operationsResource, newValidator(checker.checkOperation)},
			validated{opsv1alpha1.GroupVersion.WithResource("cronoperations"), newValidator(checker.checkCronOperation)},
			validated{opsv1alpha1.GroupVersion.WithResource("watchoperations"), newValidator(checker.checkWatchOperation).withLocalCheck(watchOperationViolations)},
		)
	}
	kinds := make([]schema.GroupVersionResource, 0, len(all))
	for _, item := range all {
		s.Register(validationPath(item.kind), &admission.Webhook{Handler: newFailOpenHandler(item.handler, c.IsSynced, validationSkipped)})
		kinds = append(kinds, item.kind)
	}
	s.Register(annotationsPath, &admission.Webhook{Handler: newFailOpenHandler(admission.HandlerFunc(warnOfAnnotations), func() bool { return true }, allowSilently)})
	stored := storedObjects{discovery: c.Discovery, client: c.Metadata}
	guard := &guardHandler{denial: c.Consent.Denial, searches: make(chan struct{}, maxSearches)}
	s.Register(guardPath, &admission.Webhook{Handler: stored.require(guard.handle, protection.HowToConfirm)})
	// The next three need no stored object. They answer from the request, unless it has the UID of the XR that they name.
	teardown := &teardownHandler{xrds: c.Client, client: c.Dynamic}
	s.Register(teardownPath, &admission.Webhook{Handler: decoding(teardown.handle)})
	kept := &keptHandler{xrds: c.Client, client: c.Dynamic, events: c.Events, teardown: teardown}
	s.Register(keptPath, &admission.Webhook{Handler: decoding(kept.handle)})
	s.Register(finalizerPath, &admission.Webhook{Handler: admission.HandlerFunc(keepFinalizer)})
	if c.Providers != nil {
		s.Register(providerPath, &admission.Webhook{Handler: stored.require(providerHandler(c.Providers), protection.HowToConfirm)})
	}
	usages := &usageHandler{usages: c.Usages, client: c.Metadata, isSynced: c.IsSynced, isVisible: isVisible, operator: username, teardown: teardown}
	s.Register(usagePath, &admission.Webhook{Handler: stored.require(usages.check, nil)})
	return kinds
}
