// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rehearse

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/controllers/claim"
	"github.com/crosswatch-io/crosswatch/controllers/composition"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/function/openapi"
	functionrunner "github.com/crosswatch-io/crosswatch/internal/function/runner"
	"github.com/crosswatch-io/crosswatch/internal/plugin/portforward"
	"github.com/crosswatch-io/crosswatch/internal/plugin/preflight"
	"github.com/crosswatch-io/crosswatch/internal/preview"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

const (
	// userAgent identifies the rehearsal's requests in the audit log.
	userAgent = "kubectl-crosswatch/rehearse"
	// connectTimeout is longer than the operator's, because port forwarding takes several round trips.
	connectTimeout = 15 * time.Second
	pageSize       = 500
)

// rehearse runs the operator's preview service in this process.
func (c *command) rehearse(ctx context.Context, rules []store.Rule, emit func(*queryv1alpha1.DiffResponse)) error {
	cfg, err := c.Config.ToRESTConfig()
	if err != nil {
		return fmt.Errorf("cannot load the kubeconfig: %w", err)
	}
	cfg = rest.CopyConfig(cfg)
	cfg.UserAgent, cfg.WarningHandler = userAgent, rest.NoWarnings{}
	operator, err := preflight.PredictOperator(ctx, cfg, preflight.Options{Namespace: c.namespace, PageSize: pageSize})
	if err != nil {
		return err
	}
	dialer, err := portforward.NewDialer(cfg)
	if err != nil {
		return err
	}

	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	cfg = readOnly(cfg)
	cached, err := startCache(ctx, &running, cfg, operator.Namespace)
	if err != nil {
		return err
	}
	config := c.connections
	config.Reader, config.Namespace, config.Dial = cached, operator.Namespace, dialer.Dial
	config.ConnectTimeout, config.HangingCalls = connectTimeout, preview.MaxWorkers
	connections, err := function.NewConnections(config)
	if err != nil {
		return err
	}
	defer connections.Close()
	if rules, err = withStoredPolicies(ctx, cfg, rules); err != nil {
		return err
	}
	policies, err := effectivePolicies(ctx, cached, rules)
	if err != nil {
		return err
	}
	service, err := c.newService(ctx, cfg, cached, connections, policies)
	if err != nil {
		return err
	}
	return service.Rehearse(ctx, preview.Takeover{Allows: operator.Allows, Propagate: claim.PreviewPropagation, Warnings: operator.Warnings}, emit)
}

// effectivePolicies caches the kinds of XRs and claims in full, as their controllers do regardless of
// WatchPolicies.
func effectivePolicies(ctx context.Context, cached client.Reader, rules []store.Rule) (*store.Policies, error) {
	var xrds v1.CompositeResourceDefinitionList
	if err := cached.List(ctx, &xrds); err != nil {
		return nil, fmt.Errorf("cannot list XRDs: %w", err)
	}
	given := store.NewPolicies(rules)
	var overrides []store.Rule
	for i := range xrds.Items {
		for _, k := range xcrd.KindsOf(&xrds.Items[i]) {
			kind := k.GroupVersionKind().GroupKind()
			policy := *given.Of(kind)
			policy.Mode, policy.Selection = store.Full, store.Selection{}
			overrides = append(overrides, store.Rule{Group: kind.Group, Kind: kind.Kind, Policy: &policy})
		}
	}
	return store.NewPolicies(append(overrides, rules...)), nil // The first of two equal rules wins.
}

// newService returns a service whose engine never runs, and so has no controllers or goroutines.
func (c *command) newService(ctx context.Context, cfg *rest.Config, cached client.Client, connections *function.Connections, policies *store.Policies) (*preview.Service, error) {
	clients, clientsErr := store.NewClients(cfg, nil, c.maxDecodedBytes)
	disco, discoveryErr := discovery.NewDiscoveryClientForConfig(cfg)
	if err := errors.Join(clientsErr, discoveryErr); err != nil {
		return nil, fmt.Errorf("cannot create the API clients: %w", err)
	}
	schemas, err := openapi.NewSchemas(openapi.SchemasConfig{Published: disco.OpenAPIV3(), Clock: clock.RealClock{}})
	if err != nil {
		return nil, err
	}
	reader, err := newPolicyReader(ctx, cached, clients.Dynamic)
	if err != nil {
		return nil, err
	}
	e := engine.New(engine.Config{Clients: clients, Discovery: disco, Trackers: dependency.NewRegistry(), Log: logr.Discard()})
	e.SetPolicies(policies)
	return preview.NewService(preview.Config{
		Engine:    e,
		Client:    cached,
		Dynamic:   clients.Dynamic,
		Discovery: disco,
		Group:     v1.DefaultGroup,
		Claim:     claim.Preview,
		Revisions: composition.PreviewRevisions,
		Composite: preview.CompositeConfig{Settings: c.composite, Cache: reader, Runner: functionrunner.NewPreviewRunner(cached, schemas, connections)},
	}), nil
}
