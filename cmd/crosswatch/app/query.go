// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/controllers/apiservice"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/query"
	"github.com/crosswatch-io/crosswatch/internal/store"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

// convergenceInterval is how often a new leader checks whether its trackers have converged.
const convergenceInterval = 100 * time.Millisecond

func (o *Options) addQueryFlags(fs *flag.FlagSet) {
	fs.StringVar(&o.QueryBindAddress, "query-bind-address", o.QueryBindAddress,
		"Address the aggregated query API listens on. Set to 0 to disable it.")
	fs.StringVar(&o.QueryAdvertiseHost, "query-advertise-host", o.QueryAdvertiseHost,
		"IP address or host name at which other replicas reach this replica's query API. Defaults to the host of --query-bind-address.")
}

// queryAddress returns the host:port that standby replicas forward queries to, or "" if there is none.
func (o *Options) queryAddress() string {
	host, port, err := net.SplitHostPort(o.QueryBindAddress)
	host = cmp.Or(o.QueryAdvertiseHost, host)
	if err != nil || host == "" || net.ParseIP(host).IsUnspecified() {
		return ""
	}
	return net.JoinHostPort(host, port)
}

func (o *Options) validateQuery() error {
	if o.HistoryBytes < 0 {
		return errors.New("--history-bytes: must not be negative")
	}
	if err := validateAddress("--query-bind-address", o.QueryBindAddress); err != nil {
		return err
	}
	if o.QueryBindAddress != "0" && o.LeaderElect && o.queryAddress() == "" {
		return errors.New("--query-advertise-host: required with --leader-elect if --query-bind-address has no specific host; use the pod's IP address")
	}
	return nil
}

func (op *operator) queryEndpoints() []query.Endpoint {
	return []query.Endpoint{
		query.Dependents(op.engine.Graph()),
		op.diffEndpoint(),
		query.History(op.engine.Graph(), op.history.Store),
		query.Requirements(op.engine.Graph()),
	}
}

// setUpQueryAPI adds the query API, if enabled. It shares the webhooks' CA, but works without them.
func (op *operator) setUpQueryAPI(ctx context.Context) error {
	o, mgr := op.options, op.mgr
	if o.QueryBindAddress == "0" {
		return nil
	}
	log := mgr.GetLogger().WithName("query")
	certificates := webhooks.NewCertificates(webhooks.CertificatesConfig{
		Reader: mgr.GetAPIReader(), Writer: mgr.GetClient(), Namespace: o.Namespace, Secret: o.WebhookCertificateSecret,
		Hosts: []string{query.ServerName(o.Namespace)}, Lifetimes: o.WebhookLifetimes, Clock: o.Clock, Log: log,
	})
	// converged is never reset. Otherwise it would disclose when other tenants create XRs.
	var converged atomic.Bool
	awaitConvergence := manager.RunnableFunc(func(ctx context.Context) error {
		converged.Store(wait.PollUntilContextCancel(ctx, convergenceInterval, true, func(ctx context.Context) (bool, error) {
			return op.allTracked(ctx), nil
		}) == nil)
		return nil
	})
	server, err := query.NewServer(query.Config{
		Address:      o.QueryBindAddress,
		Namespace:    o.Namespace,
		REST:         mgr.GetConfig(),
		Certificates: certificates,
		Leader:       query.LeaseHolder{Reader: mgr.GetAPIReader(), Lease: client.ObjectKey{Namespace: o.Namespace, Name: o.Shard.LeaseName()}, Elected: mgr.Elected()},
		Kinds:        op.resolveKind,
		Converged:    converged.Load,
		Endpoints:    op.queryEndpoints(),
		Log:          log,
	})
	if err != nil {
		return fmt.Errorf("cannot set up the query API: %w", err)
	}
	if err := errors.Join(mgr.Add(server), mgr.Add(awaitConvergence), mgr.AddReadyzCheck("query", server.Ready)); err != nil || !o.isDefaultShard() {
		return err
	}
	cached, err := op.newSingleCache(ctx, apiservice.Object(), v1alpha1.APIServiceName)
	if err != nil {
		return fmt.Errorf("cannot watch APIService %q: %w", v1alpha1.APIServiceName, err)
	}
	return apiservice.Setup(mgr, cached, certificates.Bundle)
}

// allTracked reports whether every XR and claim has finished its first reconcile.
func (op *operator) allTracked(ctx context.Context) bool {
	if !(trackerReadiness{op.engine, op.mgr.GetClient()}).AllReconciled(ctx) {
		return false
	}
	controllers := slices.Concat(op.engine.Controllers(engine.RoleComposite), op.engine.Controllers(engine.RoleClaim))
	return !slices.ContainsFunc(controllers, func(c *engine.Controller) bool {
		total, tracked := c.Counts()
		return c.Informer() == nil || tracked < total
	})
}

// resolveKind implements query.KindResolver. It avoids the manager's RESTMapper, which does not
// notice when a CRD is recreated with another scope.
func (op *operator) resolveKind(ctx context.Context, gvk schema.GroupVersionKind) (store.Kind, error) {
	if kind, ok := op.engine.Graph().Kind(gvk); ok {
		return kind, nil
	}
	return store.Resolve(ctx, op.clients.discovery, gvk)
}
