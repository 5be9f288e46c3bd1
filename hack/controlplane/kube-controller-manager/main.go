// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Command kube-controller-manager runs the four upstream controllers that the tests and the tour
// need: garbage collection, namespace deletion, ClusterRole aggregation and default ServiceAccounts.
// envtest publishes no kube-controller-manager, and the upstream command imports most of the API
// server, which takes minutes to compile.
package main

import (
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/metadata/metadatainformer"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/controller-manager/pkg/informerfactory"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controller/clusterroleaggregation"
	"k8s.io/kubernetes/pkg/controller/garbagecollector"
	"k8s.io/kubernetes/pkg/controller/namespace"
	"k8s.io/kubernetes/pkg/controller/serviceaccount"
)

// These are the upstream defaults, so that a test behaves the same with either command.
const (
	discoveryPeriod    = 30 * time.Second
	namespaceResync    = 5 * time.Minute
	collectorWorkers   = 20
	namespaceWorkers   = 10
	aggregationWorkers = 5
)

func main() {
	// The test framework passes the same flags to this command and to the upstream one.
	pflag.CommandLine.ParseErrorsAllowlist.UnknownFlags = true
	kubeconfig := pflag.String("kubeconfig", "", "Path of the kubeconfig file. All other flags are ignored.")
	pflag.Parse()
	if err := run(context.Background(), *kubeconfig); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, kubeconfig string) error {
	cfg, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return fmt.Errorf("cannot read kubeconfig %q: %w", kubeconfig, err)
	}
	cfg.QPS = -1 // no client-side rate limit
	client, err := kubernetes.NewForConfig(cfg)
	if err != nil {
		return fmt.Errorf("cannot create a client: %w", err)
	}
	metadataClient, err := metadata.NewForConfig(cfg)
	if err != nil {
		return fmt.Errorf("cannot create a metadata client: %w", err)
	}
	typed := informers.NewSharedInformerFactory(client, 0)
	all := informerfactory.NewInformerFactory(typed, metadatainformer.NewSharedInformerFactory(metadataClient, 0))
	mapper := restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(client.Discovery()))
	started := make(chan struct{})
	core := typed.Core().V1()

	collector, err := garbagecollector.NewGarbageCollector(ctx, client, metadataClient, mapper,
		garbagecollector.DefaultIgnoredResources(), all, started)
	if err != nil {
		return fmt.Errorf("cannot create the garbage collector: %w", err)
	}
	accounts, err := serviceaccount.NewServiceAccountsController(klog.Background(), core.ServiceAccounts(),
		core.Namespaces(), client, serviceaccount.DefaultServiceAccountsControllerOptions())
	if err != nil {
		return fmt.Errorf("cannot create the ServiceAccount controller: %w", err)
	}
	namespaces := namespace.NewNamespaceController(ctx, client, metadataClient,
		client.Discovery().ServerPreferredNamespacedResources, core.Namespaces(), namespaceResync, corev1.FinalizerKubernetes)
	roles := clusterroleaggregation.NewClusterRoleAggregation(typed.Rbac().V1().ClusterRoles(), client.RbacV1())

	all.Start(ctx.Done())
	close(started)
	var running sync.WaitGroup
	running.Go(func() { collector.Run(ctx, collectorWorkers, discoveryPeriod) })
	running.Go(func() { collector.Sync(ctx, client.Discovery(), discoveryPeriod) })
	running.Go(func() { accounts.Run(ctx, 1) })
	running.Go(func() { namespaces.Run(ctx, namespaceWorkers) })
	running.Go(func() { roles.Run(ctx, aggregationWorkers) })
	running.Wait()
	return nil
}
