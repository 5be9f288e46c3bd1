// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store_test

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr/funcr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

var widgets = store.Kind{
	GVK:      schema.GroupVersionKind{Group: "example.org", Version: "v1", Kind: "Widget"},
	Resource: schema.GroupVersionResource{Group: "example.org", Version: "v1", Resource: "widgets"},
	Listable: true, Watchable: true,
}

// failureHandler signals failures without blocking.
type failureHandler struct{ failed chan struct{} }

func (failureHandler) OnEvent(*store.Event) {}

func (h failureHandler) OnFailure(error) {
	select {
	case h.failed <- struct{}{}:
	default:
	}
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func refuse(*http.Request) (*http.Response, error) {
	return nil, &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
}

func clientsOf(t *testing.T, transport http.RoundTripper) store.Clients {
	t.Helper()
	client, err := store.NewClients(&rest.Config{Host: "http://127.0.0.1:1", QPS: -1}, &http.Client{Transport: transport}, store.DefaultMaxDecodedBytes)
	if err != nil {
		t.Fatal(err)
	}
	return client
}

func TestInformerStopsBeforeSync(t *testing.T) {
	for range 100 {
		ctx, cancel := context.WithCancel(t.Context())
		var stops sync.WaitGroup
		stops.Go(cancel)
		informer, err := store.Start(ctx, clientsOf(t, roundTripper(refuse)), widgets, store.XRPolicy(), failureHandler{}, store.Timing{})
		if err != nil {
			t.Fatal(err)
		}
		stops.Go(informer.Stop)
		informer.Stop()
		stops.Wait()
		if informer.Len() != 0 || informer.Get("", "a") != nil {
			t.Error("an informer that never started has objects")
		}
	}
}

// transientFailures are transports that fail with retryable errors.
var transientFailures = map[string]roundTripper{
	"ConnectionRefused": refuse,
	"TooManyRequests": func(r *http.Request) (*http.Response, error) {
		recorder := httptest.NewRecorder()
		recorder.WriteHeader(http.StatusTooManyRequests)
		response := recorder.Result()
		response.Request = r
		return response, nil
	},
}

// Stop must interrupt the retry backoff.
func TestInformerStopsDuringBackoff(t *testing.T) {
	for name, transport := range transientFailures {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := failureHandler{make(chan struct{})}
				informer, err := store.Start(t.Context(), clientsOf(t, transport), widgets, store.XRPolicy(), h, store.Timing{})
				if err != nil {
					t.Fatal(err)
				}
				for range 4 { // until the backoff exceeds the limit for stopping
					select {
					case <-h.failed:
					case <-time.After(10 * time.Second):
						t.Fatal("OnFailure was not called")
					}
				}
				begin := time.Now()
				informer.Stop()
				if took := time.Since(begin); took > 200*time.Millisecond {
					t.Errorf("the stop took %s", took)
				}
			})
		})
	}
}

// The process must be able to shut down during an API server outage.
func TestManagerInformerStopsDuringBackoffAndLogsOnce(t *testing.T) {
	for name, transport := range transientFailures {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tried := make(chan struct{})
				resource := clientsOf(t, transport).Dynamic.Resource(widgets.Resource)
				logged := make(chan string, 100)
				log := funcr.New(func(_, args string) { logged <- args }, funcr.Options{})
				informer := store.Informers(log)(&cache.ListWatch{
					ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
						return resource.List(ctx, o)
					},
					WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
						select {
						case tried <- struct{}{}:
						case <-ctx.Done():
						}
						return resource.Watch(ctx, o)
					},
				}, &unstructured.Unstructured{}, 0, cache.Indexers{})
				// The reflector sometimes reports its own cancellation. The default handler would then
				// sleep until the fake clock reached the real time at which the process started.
				if err := informer.SetWatchErrorHandler(func(*cache.Reflector, error) {}); err != nil {
					t.Fatal(err)
				}
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				ended := make(chan struct{})
				go func() {
					defer close(ended)
					informer.RunWithContext(ctx)
				}()
				for range 5 { // until the backoff exceeds the limit for stopping
					select {
					case <-tried:
					case <-time.After(10 * time.Second):
						t.Fatal("the watch was not retried")
					}
				}
				begin := time.Now()
				cancel()
				<-ended
				if took := time.Since(begin); took > 200*time.Millisecond {
					t.Errorf("the stop took %s", took)
				}
				if len(logged) != 1 {
					t.Errorf("it was logged %d times within a minute, want once", len(logged))
				}
			})
		})
	}
}
