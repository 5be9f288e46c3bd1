// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
	watchtools "k8s.io/client-go/tools/watch"
)

// waitTimeout limits each wait that has no deadline of its own.
const waitTimeout = 5 * time.Minute

// statusObserver records when each object first reports an expected value in its status.
type statusObserver struct {
	mu       sync.Mutex
	match    func(*unstructured.Unstructured) bool // nil until the first expectation; guarded by mu
	expected string                                // describes match; guarded by mu
	ready    bool                                  // whether only Ready objects count; guarded by mu
	deleted  bool                                  // whether only deletions count; guarded by mu
	seen     map[string]time.Time                  // by object; guarded by mu
	watchErr error                                 // guarded by mu
}

// observe watches the subjects' objects until ctx is canceled. Their names must be unique.
func (env *environment) observe(ctx context.Context, subjects ...*subject) (*statusObserver, error) {
	o := &statusObserver{}
	for _, s := range subjects {
		if err := env.startWatch(ctx, s, o); err != nil {
			return nil, err
		}
	}
	return o, nil
}

func (env *environment) startWatch(ctx context.Context, s *subject, observer *statusObserver) error {
	list, err := env.objects(s).List(ctx, metav1.ListOptions{Limit: 1})
	if err != nil {
		return err
	}
	// A busy API server closes the watches of slow consumers.
	events, err := watchtools.NewRetryWatcherWithContext(ctx, list.GetResourceVersion(), &cache.ListWatch{
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			return env.objects(s).Watch(ctx, o)
		},
	})
	if err != nil {
		return err
	}
	go func() {
		defer events.Stop()
		for event := range events.ResultChan() {
			observer.handleEvent(event)
		}
		observer.end(ctx)
	}()
	return nil
}

func (o *statusObserver) handleEvent(event watch.Event) {
	now := time.Now()
	o.mu.Lock()
	defer o.mu.Unlock()
	obj, ok := event.Object.(*unstructured.Unstructured)
	if event.Type == watch.Error || !ok {
		o.watchErr = fmt.Errorf("the status watch closed: %v", event.Object)
		return
	}
	if o.deleted && event.Type != watch.Deleted {
		return
	}
	if o.ready && !isTrue(obj, "Ready") {
		return
	}
	if _, ok := o.seen[obj.GetName()]; !ok && o.match != nil && o.match(obj) {
		o.seen[obj.GetName()] = now
	}
}

// end records an error if the watch closed before ctx was canceled.
func (o *statusObserver) end(ctx context.Context) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.watchErr == nil && ctx.Err() == nil {
		o.watchErr = errors.New("the status watch closed")
	}
}

// requireReady makes the observer ignore objects that are not Ready.
func (o *statusObserver) requireReady() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.ready = true
}

func isTrue(obj *unstructured.Unstructured, conditionType string) bool {
	all, _, _ := unstructured.NestedSlice(obj.Object, "status", "conditions")
	return slices.ContainsFunc(all, func(item any) bool {
		condition, _ := item.(map[string]any)
		return condition["type"] == conditionType && condition["status"] == "True"
	})
}

// expect resets the observer and sets the expected value of a requirement.
func (o *statusObserver) expect(requirement, value string) {
	o.expectFunc(requirement+"="+value, func(obj *unstructured.Unstructured) bool {
		shown, _, _ := unstructured.NestedString(obj.Object, "status", "shown", requirement)
		return shown == value
	})
}

// expectFunc is like expect for any state of an object.
func (o *statusObserver) expectFunc(description string, match func(*unstructured.Unstructured) bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.expected = description
	o.match = match
	o.seen = map[string]time.Time{}
}

// expectDeletion makes the observer count only deletions from now on.
func (o *statusObserver) expectDeletion() {
	o.mu.Lock()
	o.deleted = true
	o.mu.Unlock()
	o.expectFunc("their deletion", func(*unstructured.Unstructured) bool { return true })
}

// timeUntil returns the time from the start of action until count objects are as expected.
func (o *statusObserver) timeUntil(ctx context.Context, count int, action func() error) (time.Duration, error) {
	started := time.Now()
	if err := action(); err != nil {
		return 0, err
	}
	took, err := o.latencies(ctx, started, count)
	if err != nil {
		return 0, err
	}
	return took[count-1], nil
}

// count returns the number of objects that have been as expected.
func (o *statusObserver) count() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.seen)
}

// latencies waits until count objects report the value, and returns their sorted latencies.
func (o *statusObserver) latencies(ctx context.Context, since time.Time, count int) ([]time.Duration, error) {
	err := eventually(ctx, fmt.Sprintf("%d objects to show a change", count), func() (bool, error) {
		o.mu.Lock()
		defer o.mu.Unlock()
		return len(o.seen) >= count, o.watchErr
	})
	o.mu.Lock()
	defer o.mu.Unlock()
	if err != nil {
		return nil, fmt.Errorf("%w: %d show %s", err, len(o.seen), o.expected)
	}
	took := make([]time.Duration, 0, len(o.seen))
	for _, at := range o.seen {
		took = append(took, at.Sub(since))
	}
	slices.Sort(took)
	return took, nil
}

// eventually polls until ok returns true or an error, or the deadline passes.
func eventually(ctx context.Context, description string, ok func() (bool, error)) error {
	if _, limited := ctx.Deadline(); !limited {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, waitTimeout)
		defer cancel()
	}
	ticker := time.NewTicker(5 * time.Millisecond)
	defer ticker.Stop()
	for {
		if done, err := ok(); done || err != nil {
			return err
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return fmt.Errorf("timed out waiting for %s", description)
		}
	}
}
