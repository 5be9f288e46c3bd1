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

	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/controllers/apiservice"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/internal/query"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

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

func (op *operator) queryPipelines() query.Pipelines {
	return query.Pipelines{Engine: op.engine, Client: op.mgr.GetClient(), Operations: op.options.runsOperations()}
}

func (op *operator) queryEndpoints() []query.Endpoint {
	return []query.Endpoint{
		query.Dependents(op.engine.Graph(), op.queryPipelines()),
		query.History(op.engine.Graph(), op.history.Store),
		query.Requirements(op.engine.Graph()),
	}
}

// setUpQueryAPI adds the query API, if enabled. It shares the webhooks' CA, but works without them.
func (op *operator) setUpQueryAPI(ctx context.Context) error {
	o := op.options
	mgr := op.mgr
	if o.QueryBindAddress == "0" {
		return nil
	}
	log := mgr.GetLogger().WithName("query")
	certificates := webhooks.NewCertificates(webhooks.CertificatesConfig{
		Reader: mgr.GetAPIReader(), Writer: mgr.GetClient(), Namespace: o.Namespace, Secret: o.WebhookCertificateSecret,
		Hosts: []string{query.ServerName(o.Namespace)}, Lifetimes: o.WebhookLifetimes, Clock: o.Clock, Log: log,
		Name: "query", Metrics: o.Metrics.pki,
	})
	server, err := query.NewServer(query.Config{
		Address:      o.QueryBindAddress,
		Namespace:    o.Namespace,
		REST:         mgr.GetConfig(),
		Certificates: certificates,
		Topology:     op.topology,
		Leader:       op.leaderOf,
		Kinds:        op.resolveKind,
		Converged:    op.convergence.IsConverged,
		Endpoints:    op.queryEndpoints(),
		Graph:        op.engine.Graph(),
		Pipelines:    op.queryPipelines(),
		Metrics:      o.Metrics.query,
		Log:          log,
	})
	if err != nil {
		return fmt.Errorf("cannot set up the query API: %w", err)
	}
	if err := errors.Join(mgr.Add(server), mgr.AddReadyzCheck("query", server.Ready)); err != nil || !o.isDefaultShard() {
		return err
	}
	cached, err := op.newSingleCache(ctx, apiservice.Object(), v1alpha1.APIServiceName)
	if err != nil {
		return fmt.Errorf("cannot watch APIService %q: %w", v1alpha1.APIServiceName, err)
	}
	return apiservice.Setup(mgr, cached, certificates.Bundle)
}

// leaderOf locates the leader of a shard.
func (op *operator) leaderOf(name shard.Name) query.Leader {
	holder := query.LeaseHolder{Reader: op.mgr.GetAPIReader(), Lease: client.ObjectKey{Namespace: op.options.Namespace, Name: name.LeaseName()}}
	if name == op.options.Shard {
		holder.Elected = op.mgr.Elected()
	}
	return holder
}

// resolveKind implements query.KindResolver. It avoids the manager's RESTMapper, which does not
// notice when a CRD is recreated with another scope.
func (op *operator) resolveKind(ctx context.Context, gvk schema.GroupVersionKind) (store.Kind, error) {
	if kind, ok := op.engine.Graph().Kind(gvk); ok {
		return kind, nil
	}
	return store.Resolve(ctx, op.clients.discovery, gvk)
}
