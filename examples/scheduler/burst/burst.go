// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package burst creates more ModelDeployments at once than the clusters can hold, and checks every
// intermediate state of their replicas. The demo and the operator's tests use it.
package burst

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/cache"
	watchtools "k8s.io/client-go/tools/watch"
)

const (
	initialClusters       = 4
	gpusPerCluster        = 16
	deploymentCount       = 20
	replicasPerDeployment = 2
	gpusPerReplica        = 4
	replicasPerCluster    = gpusPerCluster / gpusPerReplica

	pollInterval = 100 * time.Millisecond
)

var (
	example     = schema.GroupVersion{Group: "inference.example.org", Version: "v1alpha1"}
	clusters    = example.WithResource("inferenceclusters")
	deployments = example.WithResource("modeldeployments")
	replicas    = example.WithResource("modelreplicas")
	servers     = example.WithResource("modelservers")
)

// A Burst is one run of the scenario. It is not safe for concurrent use.
type Burst struct {
	// PeakGPUs is the most GPUs that were allocated on one cluster at any time.
	PeakGPUs int
	// Evictions counts the scheduled replicas that lost their cluster.
	Evictions int

	client    dynamic.Interface
	namespace string
	events    watch.Interface
	clusters  int
	placement map[string]string // the cluster of each replica, or ""
	finishing bool
}

// Start creates 4 clusters of 16 GPUs, and watches replicas until Finish is called or ctx ends. The
// namespace must have no deployments or replicas, and no other cluster may have free GPUs.
func Start(ctx context.Context, client dynamic.Interface, namespace string) (*Burst, error) {
	b := &Burst{client: client, namespace: namespace, placement: map[string]string{}}
	for range initialClusters {
		if err := b.AddCluster(ctx); err != nil {
			return nil, err
		}
	}
	list, err := client.Resource(replicas).Namespace(namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	// The API server closes a watch that falls behind a burst of writes. Resuming it loses no event.
	b.events, err = watchtools.NewRetryWatcherWithContext(ctx, list.GetResourceVersion(),
		&cache.ListWatch{WatchFuncWithContext: client.Resource(replicas).Namespace(namespace).Watch})
	return b, err
}

// AddCluster creates a ready cluster of 16 GPUs.
func (b *Burst) AddCluster(ctx context.Context) error {
	cluster := object("InferenceCluster", b.clusters, map[string]any{"gpus": int64(gpusPerCluster)})
	cluster.SetLabels(map[string]string{"ready": "true", "burst": b.namespace})
	b.clusters++
	_, err := b.client.Resource(clusters).Create(ctx, cluster, metav1.CreateOptions{})
	return err
}

// Submit concurrently creates 20 deployments, each with 2 replicas of 4 GPUs.
func (b *Burst) Submit(ctx context.Context) error {
	var all errgroup.Group
	for i := range deploymentCount {
		all.Go(func() error {
			spec := map[string]any{"replicas": int64(replicasPerDeployment), "gpusPerReplica": int64(gpusPerReplica)}
			_, err := b.client.Resource(deployments).Namespace(b.namespace).Create(ctx, object("ModelDeployment", i, spec), metav1.CreateOptions{})
			return err
		})
	}
	return all.Wait()
}

// WaitCreated waits until at least n replicas exist.
func (b *Burst) WaitCreated(ctx context.Context, n int) error {
	return b.watchUntil(ctx, func() bool { return len(b.placement) >= n })
}

// WaitFull waits until no cluster has free GPUs.
func (b *Burst) WaitFull(ctx context.Context) error {
	return b.watchUntil(ctx, func() bool {
		for i := range b.clusters {
			if b.replicasOn(name(i)) < replicasPerCluster {
				return false
			}
		}
		return true
	})
}

// Finish deletes the burst's objects and processes the remaining events.
func (b *Burst) Finish(ctx context.Context) error {
	defer b.events.Stop()
	b.finishing = true
	// Composed resources are deleted explicitly, because the demo has no garbage collector.
	for _, resource := range []schema.GroupVersionResource{deployments, replicas, servers} {
		if err := deleteAll(ctx, b.client.Resource(resource).Namespace(b.namespace), metav1.ListOptions{}); err != nil {
			return fmt.Errorf("delete %s: %w", resource.Resource, err)
		}
	}
	if err := b.watchUntil(ctx, func() bool { return len(b.placement) == 0 }); err != nil {
		return err
	}
	return deleteAll(ctx, b.client.Resource(clusters), metav1.ListOptions{LabelSelector: "burst=" + b.namespace})
}

// Check returns an error if a cluster was overcommitted or a replica was evicted.
func (b *Burst) Check() error {
	if b.PeakGPUs > gpusPerCluster || b.Evictions > 0 {
		return fmt.Errorf("up to %d GPUs were allocated on a cluster of %d, and %d replicas were evicted", b.PeakGPUs, gpusPerCluster, b.Evictions)
	}
	return nil
}

func (b *Burst) watchUntil(ctx context.Context, done func() bool) error {
	for !done() {
		select {
		case <-ctx.Done():
			return fmt.Errorf("the replicas are placed as %v: %w", b.placement, context.Cause(ctx))
		case event := <-b.events.ResultChan():
			replica, ok := event.Object.(*unstructured.Unstructured)
			if !ok || event.Type == watch.Error {
				return errors.Join(fmt.Errorf("the watch ended with the replicas placed as %v", b.placement), context.Cause(ctx))
			}
			b.record(event.Type, replica)
		}
	}
	return nil
}

func (b *Burst) record(event watch.EventType, replica *unstructured.Unstructured) {
	cluster, _, _ := unstructured.NestedString(replica.Object, "spec", "clusterName")
	before := b.placement[replica.GetName()]
	deletedEarly := event == watch.Deleted && !b.finishing
	leftCluster := cluster != before || deletedEarly
	if before != "" && leftCluster {
		b.Evictions++
	}
	b.placement[replica.GetName()] = cluster
	if event == watch.Deleted {
		delete(b.placement, replica.GetName())
	}
	if cluster != "" {
		b.PeakGPUs = max(b.PeakGPUs, b.replicasOn(cluster)*gpusPerReplica)
	}
}

func (b *Burst) replicasOn(cluster string) (n int) {
	for _, on := range b.placement {
		if on == cluster {
			n++
		}
	}
	return n
}

func deleteAll(ctx context.Context, resource dynamic.ResourceInterface, selector metav1.ListOptions) error {
	if err := resource.DeleteCollection(ctx, metav1.DeleteOptions{}, selector); err != nil {
		return err
	}
	return wait.PollUntilContextCancel(ctx, pollInterval, true, func(ctx context.Context) (bool, error) {
		left, err := resource.List(ctx, selector)
		return err == nil && len(left.Items) == 0, err
	})
}

func name(index int) string { return fmt.Sprintf("burst-%d", index) }

func object(kind string, index int, spec map[string]any) *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	u.SetGroupVersionKind(example.WithKind(kind))
	u.SetName(name(index))
	return u
}
