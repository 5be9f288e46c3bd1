// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
)

const (
	// waitTimeout limits each wait for an expectation.
	waitTimeout = 2 * time.Minute
	// quietTime is how long objects must be unchanged for the system to count as idle.
	quietTime = 150 * time.Millisecond
)

// expectation is a predicate on one object.
type expectation struct {
	resource        schema.GroupVersionResource
	namespace, name string
	// description completes the phrase "waited for".
	description string
	matches     func(*unstructured.Unstructured) bool
}

// await blocks until the expectation is met.
func (env *environment) await(ctx context.Context, exp expectation) error {
	_, err := env.time(ctx, exp, nil)
	return err
}

// time opens a watch, calls change, and returns the time until the expectation is met. If change is
// nil, it only waits.
func (env *environment) time(ctx context.Context, exp expectation, change func(context.Context) error) (time.Duration, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, waitTimeout, fmt.Errorf("timed out after %s", waitTimeout))
	defer cancel()
	selector := metav1.ListOptions{FieldSelector: fields.OneTermEqualSelector("metadata.name", exp.name).String()}
	list, err := env.client.Resource(exp.resource).Namespace(exp.namespace).List(ctx, selector)
	if err != nil {
		return 0, fmt.Errorf("waited for %s: %w", exp.description, err)
	}
	for i := range list.Items {
		if !exp.matches(&list.Items[i]) {
			continue
		}
		if change != nil {
			return 0, fmt.Errorf("did not expect %s before the change", exp.description)
		}
		return 0, nil
	}

	selector.ResourceVersion = list.GetResourceVersion()
	events, err := env.client.Resource(exp.resource).Namespace(exp.namespace).Watch(ctx, selector)
	if err != nil {
		return 0, fmt.Errorf("waited for %s: %w", exp.description, err)
	}
	defer events.Stop()
	start := time.Now()
	if change != nil {
		if err := change(ctx); err != nil {
			return 0, fmt.Errorf("make the change for %s: %w", exp.description, err)
		}
	}
	if err := exp.until(ctx, events.ResultChan()); err != nil {
		return 0, fmt.Errorf("waited for %s: %w", exp.description, err)
	}
	return time.Since(start), nil
}

// until reads events until one matches. On timeout, the error includes the object's last failing
// conditions.
func (exp expectation) until(ctx context.Context, events <-chan watch.Event) error {
	failing := ""
	for {
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w%s", context.Cause(ctx), failing)
		case event, open := <-events:
			if !open {
				// Cancellation also closes the watch, and select may pick this case first.
				return errors.Join(errors.New("the watch ended"), context.Cause(ctx))
			}
			object, ok := event.Object.(*unstructured.Unstructured)
			if !ok || event.Type == watch.Deleted {
				continue
			}
			if exp.matches(object) {
				return nil
			}
			failing = failingConditions(object)
		}
	}
}

// waitForIdle blocks until no deployment or replica has changed for quietTime.
func (env *environment) waitForIdle(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, waitTimeout, fmt.Errorf("objects kept changing for %s", waitTimeout))
	defer cancel()
	changes := make(chan struct{})
	for _, resource := range []schema.GroupVersionResource{deployments, replicas} {
		events, err := env.changes(ctx, resource)
		if err != nil {
			return fmt.Errorf("wait until idle: %w", err)
		}
		defer events.Stop()
		go forward(ctx, events.ResultChan(), changes)
	}
	quiet := time.NewTimer(quietTime)
	defer quiet.Stop()
	for {
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait until idle: %w", context.Cause(ctx))
		case <-changes:
			quiet.Reset(quietTime)
		case <-quiet.C:
			return nil
		}
	}
}

// changes watches a resource in all namespaces from now on.
func (env *environment) changes(ctx context.Context, resource schema.GroupVersionResource) (watch.Interface, error) {
	list, err := env.client.Resource(resource).List(ctx, metav1.ListOptions{Limit: 1})
	if err != nil {
		return nil, err
	}
	return env.client.Resource(resource).Watch(ctx, metav1.ListOptions{ResourceVersion: list.GetResourceVersion()})
}

// forward signals changes for each event until events is closed or ctx is canceled.
func forward(ctx context.Context, events <-chan watch.Event, changes chan<- struct{}) {
	for range events {
		select {
		case changes <- struct{}{}:
		case <-ctx.Done():
			return
		}
	}
}
