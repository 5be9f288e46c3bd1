// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"context"
	"fmt"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
)

const (
	verbList  = "list"
	verbWatch = "watch"
)

// A RequestError wraps the error of a failed list or watch request.
type RequestError struct {
	Verb string // list or watch
	Err  error
}

func (e *RequestError) Error() string { return fmt.Sprintf("cannot %s: %v", e.Verb, e.Err) }
func (e *RequestError) Unwrap() error { return e.Err }

// Backoff returns the retry backoff for failed requests. It starts short, because a CRD appears in
// discovery slightly before it is served.
func Backoff() wait.Backoff {
	return wait.Backoff{Duration: 100 * time.Millisecond, Factor: 2, Jitter: 0.2, Cap: 10 * time.Second, Steps: 1 << 16}
}

// source lists and watches on behalf of a namespaceInformer.
type source struct {
	*retryClient

	kind Kind

	once     sync.Once
	watching chan struct{} // closed when the first watch is established
	opened   func()        // called whenever a watch is established
}

func newSource(c Clients, kind Kind, namespace string, k *transformer, t Timing, failed func(error), opened func()) *source {
	r := &retryClient{timing: t.OrDefaults(), failed: failed, selection: k.policy.Selection, transform: k.transform}
	r.list = lister{streamer: c.Streamer, resource: kind.Resource, namespace: namespace, transformer: k}.list
	r.watch = c.Metadata.Resource(kind.Resource).Namespace(namespace).Watch
	if k.policy.Mode != OnDemand {
		fallback := &watchFallback{objects: c.Dynamic.Resource(kind.Resource).Namespace(namespace).Watch, metadata: r.watch, list: r.list}
		r.watch = fallback.watch
		r.failed = func(err error) {
			fallback.observe(err)
			failed(err)
		}
	}
	return &source{retryClient: r, kind: kind, watching: make(chan struct{}), opened: opened}
}

// listerWatcher adapts the source for a reflector.
func (s *source) listerWatcher(client any) cache.ListerWatcher {
	lw := &cache.ListWatch{ListWithContextFunc: s.List, WatchFuncWithContext: s.Watch}
	if !s.kind.Watchable {
		lw.WatchFuncWithContext = s.poll
	}
	return cache.ToListWatcherWithWatchListSemantics(lw, client)
}

// Watch implements a reflector's watch.
func (s *source) Watch(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
	w, err := s.retryClient.Watch(ctx, o)
	if err == nil {
		s.opened()
		s.once.Do(func() { close(s.watching) })
	}
	return w, err
}

// poll emulates a watch for a kind that does not support one. It expires after the poll interval,
// which makes the reflector relist.
func (s *source) poll(_ context.Context, o metav1.ListOptions) (watch.Interface, error) {
	if o.SendInitialEvents != nil {
		return nil, apierrors.NewMethodNotSupported(s.kind.Resource.GroupResource(), "watch")
	}
	s.opened()
	s.once.Do(func() { close(s.watching) })
	events := make(chan watch.Event, 1)
	expired := apierrors.NewResourceExpired("the poll interval has elapsed").Status()
	timer := time.AfterFunc(s.timing.Poll, func() { events <- watch.Event{Type: watch.Error, Object: &expired} })
	return &pollWatcher{events: events, timer: timer}, nil
}

// pollWatcher is a watch whose only event is its expiry.
type pollWatcher struct {
	events chan watch.Event
	timer  *time.Timer
}

func (p *pollWatcher) ResultChan() <-chan watch.Event { return p.events }
func (p *pollWatcher) Stop()                          { p.timer.Stop() }
