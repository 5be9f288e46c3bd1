// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
)

// When a watch fails, client-go's reflector silently backs off for up to a minute and then relists,
// observing no changes in the meantime. Connections often break while the API server is healthy, so
// this file handles most transient errors before they reach the reflector.

// retryClient sends the list and watch requests of one reflector. Every request has a timeout and
// honors its context.
type retryClient struct {
	timing    Timing // with defaults applied
	failed    func(error)
	selection Selection
	list      func(context.Context, metav1.ListOptions) (runtime.Object, error)
	watch     func(context.Context, metav1.ListOptions) (watch.Interface, error)
	// transform, if set, converts each event's object to its stored form.
	transform func(runtime.Object) (*Entry, error)

	// ended, if set, is called when a watch ends that had delivered its initial events.
	ended func()

	// probe is nil unless the informer has a Monitor.
	probe *probe

	emptyWatches   atomic.Int32 // consecutive watches that failed without an event
	healthyWatches atomic.Int64 // healthy watches that have ended
}

// List implements a reflector's list.
func (r *retryClient) List(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
	return retryWithBackoff(ctx, verbList, r.failed, func() (runtime.Object, error) { return r.listOnce(ctx, o) })
}

func (r *retryClient) listOnce(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
	ctx, cancel := context.WithTimeout(ctx, r.timing.List)
	defer cancel()
	r.selection.applyTo(&o)
	return r.list(ctx, o)
}

// Watch implements a reflector's watch. A watch that is interrupted or exceeds Timing.Idle appears
// to end normally, so the reflector resumes immediately from its last resource version.
func (r *retryClient) Watch(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
	w, err := retryWithBackoff(ctx, verbWatch, r.failed, func() (watch.Interface, error) { return r.open(ctx, o) })
	if err != nil {
		return nil, err
	}
	s := &retryWatcher{
		source: w, retryClient: r, listing: o.SendInitialEvents != nil && *o.SendInitialEvents,
		events: make(chan watch.Event), stopped: make(chan struct{}), done: make(chan struct{}),
	}
	r.probe.setConnected(true)
	go s.run(ctx)
	return s, nil
}

// open starts one watch. It sets a timeout because the API server checks RBAC only when a watch
// starts, and also enforces that timeout on the client side.
func (r *retryClient) open(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
	// The watch request reports permanent errors, such as Forbidden, itself.
	checkErr := r.probe.checkRollback(ctx)
	if checkErr != nil && isTransient(checkErr) {
		return nil, checkErr
	}
	timeout := r.timing.Watch/2 + rand.N(r.timing.Watch/2+1) //nolint:gosec // jitter
	seconds := max(1, int64(timeout.Seconds()))
	o.TimeoutSeconds = &seconds
	r.selection.applyTo(&o)

	watchCtx, cancel := context.WithCancel(ctx)
	deadline := time.AfterFunc(r.timing.Response, cancel)
	w, err := r.watch(watchCtx, o)
	if err != nil {
		cancel()
		if expired := !deadline.Stop(); expired {
			return nil, r.explainTimeout(ctx)
		}
		return nil, err
	}
	deadline.Reset(time.Duration(seconds)*time.Second + r.timing.Response)
	if checkErr != nil {
		// A starting API server denies requests until it has loaded the RBAC rules. The monitor
		// receives the result.
		_ = r.probe.checkRollback(ctx)
	}
	return &deadlineWatcher{Interface: w, deadline: deadline, cancel: cancel}, nil
}

// explainTimeout returns the error of a watch that did not start in time. While the API server cannot
// fill its watch cache, as when a conversion webhook is down, it delays watches or has client-go
// retry them. It passes a paginated list without selectors to etcd, and returns the cause.
func (r *retryClient) explainTimeout(ctx context.Context) error {
	const pageSize = 100
	ctx, cancel := context.WithTimeout(ctx, r.timing.Response)
	defer cancel()
	if _, err := r.list(ctx, metav1.ListOptions{Limit: pageSize}); err != nil && isTransient(err) {
		return err
	}
	return fmt.Errorf("the API server did not start the watch within %s", r.timing.Response)
}

// deadlineWatcher cancels its request when a timer expires.
type deadlineWatcher struct {
	watch.Interface

	deadline *time.Timer
	cancel   context.CancelFunc
}

func (w *deadlineWatcher) Stop() {
	w.deadline.Stop()
	w.cancel()
	w.Interface.Stop()
}

// retryWithBackoff retries a request for as long as it fails with transient errors.
func retryWithBackoff[T any](ctx context.Context, verb string, failed func(error), request func() (T, error)) (T, error) {
	backoff := Backoff()
	for {
		result, err := request()
		if err == nil {
			return result, nil
		}
		var zero T
		err = &RequestError{Verb: verb, Err: err}
		switch {
		case ctx.Err() != nil:
			return zero, ctx.Err() // the reflector does not back off on this error
		case !isTransient(err):
			return zero, err
		}
		failed(err)
		select {
		case <-ctx.Done():
			return zero, ctx.Err()
		case <-time.After(backoff.Step()):
		}
	}
}

// isTransient reports whether err is a network error, a 429 or a 5xx response.
// ResourceVersionTooLarge is left to the reflector, because the API server may never reach that
// version.
func isTransient(err error) bool {
	if apierrors.HasStatusCause(err, metav1.CauseTypeResourceVersionTooLarge) {
		return false
	}
	var result apierrors.APIStatus
	if !errors.As(err, &result) {
		return true
	}
	code := result.Status().Code
	return code == http.StatusTooManyRequests || code >= http.StatusInternalServerError
}

const (
	// minWatchDuration is the minimum apparent duration of a watch without events. The reflector
	// treats shorter watches as errors, and the delay prevents a hot retry loop.
	minWatchDuration = time.Second
	// maxEmptyWatches is how many consecutive watches may fail without an event before the
	// reflector receives the error. Its relist then skips any event that cannot be encoded or decoded.
	maxEmptyWatches = 6
	// initialEventTimeout is how long a streaming list may take for its next initial event or its closing
	// bookmark. An aggregated API or a proxy may never send that bookmark.
	initialEventTimeout = 10 * time.Second
)

// retryWatcher forwards a watch's events and suppresses transient errors.
type retryWatcher struct {
	source      watch.Interface
	retryClient *retryClient
	// listing is true until all initial events have arrived. Errors in this phase are forwarded so
	// that the reflector falls back to a list. Only the run goroutine uses it.
	listing bool
	events  chan watch.Event

	once    sync.Once
	stopped chan struct{} // closed by the first Stop
	done    chan struct{} // closed when run returns
}

// ResultChan implements watch.Interface.
func (w *retryWatcher) ResultChan() <-chan watch.Event { return w.events }

// Stop implements watch.Interface. It waits for the goroutine of the watch.
func (w *retryWatcher) Stop() {
	w.once.Do(func() { close(w.stopped) })
	w.source.Stop()
	<-w.done
	// controller-runtime 0.25 filters metadata watches in a goroutine that ends only once its last event is read.
	for range w.source.ResultChan() {
	}
}

var (
	// errShortWatch has a status, so that it reaches the reflector after maxEmptyWatches. An API server ends
	// every watch at an event that it cannot encode, as Kubernetes 1.38 does for a very deep custom resource.
	errShortWatch = &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusInternalServerError, Message: "the API server ended the watch immediately",
	}}
	errIncompleteList = errors.New("the API server did not complete the streaming list")
)

func (w *retryWatcher) run(ctx context.Context) {
	defer close(w.done)
	defer close(w.events)
	minDuration := time.NewTimer(minWatchDuration)
	defer minDuration.Stop()
	start := time.Now()
	delivered, watchErr := w.forwardAll()
	w.retryClient.probe.setConnected(false)
	if !w.listing {
		w.recordEnd(time.Since(start), watchErr)
	}
	// Stopping the informer interrupts the stream, which is not a failure.
	if delivered || watchErr == nil || ctx.Err() != nil {
		w.retryClient.emptyWatches.Store(0)
		return
	}
	select {
	case <-minDuration.C:
		w.retryClient.failed(&RequestError{Verb: verbWatch, Err: watchErr})
	case <-w.stopped:
		return
	}
	status, ok := watchErr.(apierrors.APIStatus)
	if !ok {
		return
	}
	emptyWatches := w.retryClient.emptyWatches.Add(1)
	if emptyWatches%maxEmptyWatches == 0 {
		result := status.Status()
		w.send(watch.Event{Type: watch.Error, Object: &result})
	}
}

// recordEnd reports the end of a watch request, and counts it if it was healthy for some time.
func (w *retryWatcher) recordEnd(duration time.Duration, err error) {
	if w.retryClient.ended != nil {
		w.retryClient.ended()
	}
	serverFailed := err != nil && !isStreamError(err)
	if duration >= minWatchDuration && !serverFailed {
		w.retryClient.healthyWatches.Add(1)
	}
}

// forwardAll forwards events until the watch ends. It returns whether the watch delivered anything
// other than bookmarks, and the error that ended it.
func (w *retryWatcher) forwardAll() (delivered bool, watchErr error) {
	start := time.Now()
	idle := time.NewTimer(w.idleLimit())
	defer idle.Stop()
	for {
		select {
		case event, open := <-w.source.ResultChan():
			if !open {
				return delivered, w.endedAfter(time.Since(start))
			}
			if err := transientError(event); err != nil && !w.listing {
				return delivered, err
			}
			isInitial := w.listing && isInitialEvent(event, start)
			if ok, err := w.forward(event); !ok {
				return delivered, err
			}
			delivered = delivered || event.Type != watch.Bookmark
			if isInitial || !w.listing { // The changes of a busy kind must not prolong a list.
				idle.Reset(w.idleLimit())
			}
		case <-idle.C:
			if w.listing {
				return delivered, w.endedAfter(time.Since(start))
			}
			// The connection may be dead although it is open. Start a new watch.
			return delivered, nil
		case <-w.stopped:
			return delivered, nil
		}
	}
}

// idleLimit returns how long the watch may make no progress.
func (w *retryWatcher) idleLimit() time.Duration {
	if w.listing {
		return min(initialEventTimeout, w.retryClient.timing.Idle)
	}
	return w.retryClient.timing.Idle
}

// isInitialEvent reports whether the event adds an object that existed when the watch started. If the
// API server's clock is ahead, the worst result is a list that was not needed.
func isInitialEvent(event watch.Event, start time.Time) bool {
	object, err := meta.Accessor(event.Object)
	return event.Type == watch.Added && (err != nil || !object.GetCreationTimestamp().After(start))
}

// forward transforms and sends an event, and reports whether to continue.
func (w *retryWatcher) forward(event watch.Event) (ok bool, err error) {
	w.listing = w.listing && !isEndOfList(event)
	w.retryClient.probe.observe(event)
	if w.retryClient.transform != nil && event.Type != watch.Error && event.Type != watch.Bookmark {
		if event.Object, err = w.retryClient.transform(event.Object); err != nil {
			return false, err
		}
	}
	return w.send(event), nil
}

// send delivers an event. It returns false if the watcher was stopped.
func (w *retryWatcher) send(event watch.Event) bool {
	select {
	case w.events <- event:
		return true
	case <-w.stopped:
		return false
	}
}

// endedAfter returns the error of a watch that the API server ended, or of a streaming list that has
// stalled. Without the closing bookmark, it makes the reflector list instead, because another stream
// could stop at the same point; see watchFallback.
func (w *retryWatcher) endedAfter(elapsed time.Duration) error {
	switch {
	case w.listing:
		w.send(watch.Event{Type: watch.Error, Object: &apierrors.NewInternalError(errIncompleteList).ErrStatus})
	case elapsed < minWatchDuration:
		return errShortWatch
	}
	return nil
}

// isStreamError reports whether client-go failed to read the stream, as opposed to the API server
// sending an error.
func isStreamError(err error) bool { return apierrors.HasStatusCause(err, "ClientWatchDecoding") }

// isEndOfList reports whether the event is the bookmark that follows the initial events.
func isEndOfList(event watch.Event) bool {
	if event.Type != watch.Bookmark {
		return false
	}
	object, err := meta.Accessor(event.Object)
	return err == nil && object.GetAnnotations()[metav1.InitialEventsAnnotationKey] == "true"
}

// transientError returns the event's error if it is transient, or nil.
func transientError(event watch.Event) error {
	if event.Type != watch.Error {
		return nil
	}
	if err := apierrors.FromObject(event.Object); isTransient(err) {
		return err
	}
	return nil
}
