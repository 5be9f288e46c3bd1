// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package agent stands in for the clusters that would run the example's ModelServers. The demo, the
// benchmark and the operator's tests use it.
package agent

import (
	"context"
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Start reports each ModelServer as started, startupTime after its cluster changes. It retries after
// any error, so the CRD need not exist yet. The returned function stops the agent and waits for it.
func Start(ctx context.Context, c client.WithWatch, startupTime time.Duration) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		wait.UntilWithContext(ctx, func(ctx context.Context) { watchServers(ctx, c, startupTime) }, time.Second)
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// watchServers returns when a request fails. The next watch begins with all existing servers.
func watchServers(ctx context.Context, c client.WithWatch, startupTime time.Duration) {
	servers := &unstructured.UnstructuredList{}
	servers.SetAPIVersion("inference.example.org/v1alpha1")
	servers.SetKind("ModelServerList")
	events, err := c.Watch(ctx, servers)
	if err != nil {
		return
	}
	defer events.Stop()
	var starting sync.WaitGroup
	defer starting.Wait()
	for event := range events.ResultChan() {
		server, ok := event.Object.(*unstructured.Unstructured)
		if !ok || event.Type == watch.Deleted {
			continue
		}
		starting.Go(func() {
			if err := startServer(ctx, c, server, startupTime); err != nil {
				events.Stop()
			}
		})
	}
}

func startServer(ctx context.Context, c client.StatusClient, server *unstructured.Unstructured, startupTime time.Duration) error {
	desired, _, _ := unstructured.NestedString(server.Object, "spec", "clusterName")
	current, _, _ := unstructured.NestedString(server.Object, "status", "clusterName")
	if desired == current {
		return nil
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(startupTime):
	}
	patch := fmt.Appendf(nil, `{"status":{"clusterName":%q}}`, desired)
	return client.IgnoreNotFound(c.Status().Patch(ctx, server, client.RawPatch(types.MergePatchType, patch)))
}
