// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store_test

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

const (
	emptyList = `{"apiVersion":"example.org/v1","kind":"WidgetList","metadata":{"resourceVersion":"1"},"items":[]}`
	change    = `{"type":"ADDED","object":{"apiVersion":"example.org/v1","kind":"Widget","metadata":{"name":"a","resourceVersion":"2"}}}`
)

// flakyServer serves an empty list. A given number of watches send a fixed body and then fail;
// later ones stay open.
type flakyServer struct {
	sends   string
	ends    error
	watches int
	opened  chan struct{} // signaled for each watch that stays open
}

func (s *flakyServer) RoundTrip(r *http.Request) (*http.Response, error) {
	query := r.URL.Query()
	recorder := httptest.NewRecorder()
	recorder.Header().Set("Content-Type", "application/json")
	switch {
	case query.Get("sendInitialEvents") != "":
		recorder.WriteHeader(http.StatusBadRequest)
	case query.Get("watch") == "":
		_, _ = recorder.WriteString(emptyList)
	}
	response := recorder.Result()
	response.Request = r
	if query.Get("watch") != "" && query.Get("sendInitialEvents") == "" {
		s.watches--
		response.Body = io.NopCloser(io.MultiReader(strings.NewReader(s.sends), errorReader{s.ends}))
		if s.watches < 0 {
			select {
			case s.opened <- struct{}{}:
			default:
			}
			response.Body = blockingBody{r}
		}
	}
	return response, nil
}

// errorReader fails every read.
type errorReader struct{ err error }

func (e errorReader) Read([]byte) (int, error) { return 0, e.err }

// blockingBody blocks reads until the request is canceled.
type blockingBody struct{ *http.Request }

func (b blockingBody) Read([]byte) (int, error) {
	<-b.Context().Done()
	return 0, b.Context().Err()
}

func (blockingBody) Close() error { return nil }

// eventHandler signals events without blocking.
type eventHandler struct {
	failureHandler

	received chan struct{}
}

func (h eventHandler) OnEvent(*store.Event) {
	select {
	case h.received <- struct{}{}:
	default:
	}
}

// A plain reflector would back off exponentially.
func TestWatchReconnectsWithoutBackoff(t *testing.T) {
	reset := errors.New("the stream was reset")
	for name, tc := range map[string]struct {
		sends string
		ends  error
		each  time.Duration // allowed delay per failure
	}{
		"ImmediateEOF":    {ends: io.EOF, each: time.Second},
		"ImmediateReset":  {ends: reset, each: time.Second},
		"EOFAfterEvent":   {sends: change, ends: io.EOF},
		"ResetAfterEvent": {sends: change, ends: reset},
		"TruncatedEvent":  {sends: change + change[:40], ends: io.ErrUnexpectedEOF},
		"TooManyRequests": {sends: `{"type":"ERROR","object":{"kind":"Status","apiVersion":"v1","status":"Failure","code":429}}`, ends: io.EOF, each: time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const breaks = 4
				server := &flakyServer{sends: tc.sends, ends: tc.ends, watches: breaks, opened: make(chan struct{}, 1)}
				h := eventHandler{received: make(chan struct{}, 1)}
				begun := time.Now()
				informer, err := store.Start(t.Context(), clientsOf(t, server), widgets, store.XRPolicy(), h, store.Timing{})
				if err != nil {
					t.Fatal(err)
				}
				defer informer.Stop()
				select {
				case <-server.opened:
				case <-time.After(time.Minute):
					t.Fatal("the watch was not reestablished")
				}
				if took, most := time.Since(begun), breaks*tc.each+3*time.Second; took > most {
					t.Errorf("it took %s, want %s at most", took, most)
				}
				if tc.sends == change {
					waitFor(t, "the event", h.received)
				}
			})
		})
	}
}

// A proxy may hold a dead connection open.
func TestIdleWatchIsRestarted(t *testing.T) {
	t.Parallel()
	server := &flakyServer{opened: make(chan struct{}, 1)}
	h := failureHandler{make(chan struct{}, 1)}
	informer, err := store.Start(t.Context(), clientsOf(t, server), widgets, store.XRPolicy(), h, store.Timing{Idle: 1100 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	defer informer.Stop()
	for range 2 {
		select {
		case <-server.opened:
		case <-h.failed:
			t.Error("an idle watch was reported as a failure")
		case <-time.After(time.Minute):
			t.Fatal("no watch is open")
		}
	}
}

func TestShortWatchReportsFailure(t *testing.T) {
	t.Parallel()
	h := failureHandler{make(chan struct{})}
	server := &flakyServer{ends: io.EOF, watches: 100, opened: make(chan struct{}, 1)}
	informer, err := store.Start(t.Context(), clientsOf(t, server), widgets, store.XRPolicy(), h, store.Timing{})
	if err != nil {
		t.Fatal(err)
	}
	defer informer.Stop()
	select {
	case <-h.failed:
	case <-time.After(time.Minute):
		t.Error("OnFailure was not called")
	}
	if informer.List("", nil) != nil {
		t.Error("there are objects")
	}
}

const (
	bookmark = `{"type":"BOOKMARK","object":{"apiVersion":"example.org/v1","kind":"Widget","metadata":{"resourceVersion":"1"}}}`
	broken   = `{"type":"ERROR","object":{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"InternalError","code":500}}`
	kindless = `{"type":"ADDED","object":{"metadata":{"name":"a","resourceVersion":"2"}}}`
	expired  = `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Expired","code":410}`
	tooLarge = `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Timeout","code":504,
		"details":{"causes":[{"reason":"ResourceVersionTooLarge"}]}}`
)

// scriptedServer has a handler each for lists, watches and streaming lists. Status 0 blocks until
// the client disconnects, and afterASecond delays the body.
type scriptedServer struct {
	list, watch, stream func(version string) (status int, body string)

	lists, watches atomic.Int32
}

func (s *scriptedServer) RoundTrip(r *http.Request) (*http.Response, error) {
	query := r.URL.Query()
	handler := s.list
	switch {
	case query.Get("sendInitialEvents") != "":
		handler = s.stream
	case query.Get("watch") != "":
		s.watches.Add(1)
		handler = s.watch
	default:
		s.lists.Add(1)
	}
	status, body := handler(query.Get("resourceVersion"))
	recorder := httptest.NewRecorder()
	recorder.Header().Set("Content-Type", "application/json")
	recorder.WriteHeader(max(status, http.StatusOK))
	_, _ = recorder.WriteString(body)
	response := recorder.Result()
	response.Request = r
	switch status {
	case 0:
		response.Body = blockingBody{r}
	case afterASecond:
		ready := make(chan struct{})
		time.AfterFunc(1100*time.Millisecond, func() { close(ready) })
		response.Body = delayedBody{response.Body, ready}
	}
	return response, nil
}

const afterASecond = -1

type delayedBody struct {
	io.ReadCloser

	ready <-chan struct{} // closed when the body becomes readable
}

func (b delayedBody) Read(p []byte) (int, error) {
	<-b.ready
	return b.ReadCloser.Read(p)
}

func always(status int, body string) func(string) (int, string) {
	return func(string) (int, string) { return status, body }
}

func start(t *testing.T, s *scriptedServer) (*store.Informer, <-chan struct{}) {
	t.Helper()
	h := failureHandler{make(chan struct{}, 1)}
	informer, err := store.Start(t.Context(), clientsOf(t, s), widgets, store.XRPolicy(), h, store.Timing{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(informer.Stop)
	return informer, h.failed
}

func waitFor(t *testing.T, what string, happens <-chan struct{}) {
	t.Helper()
	select {
	case <-happens:
	case <-time.After(time.Minute):
		t.Fatalf("timed out waiting for %s", what)
	}
}

func TestStreamingListFallback(t *testing.T) {
	t.Parallel()
	for name, sent := range map[string]string{"an error ends the stream": change + broken, "the stream ends": change} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := &scriptedServer{list: always(http.StatusOK, emptyList), watch: always(0, ""), stream: always(http.StatusOK, sent)}
			informer, _ := start(t, s)
			waitFor(t, "the objects to be listed", informer.Synced())
			if informer.List("", nil) != nil {
				t.Error("there are objects that the list does not have")
			}
		})
	}
}

// A watch that delivers only bookmarks counts as empty.
func TestWatchErrorAfterBookmarkReportsFailure(t *testing.T) {
	t.Parallel()
	s := &scriptedServer{
		list: always(http.StatusOK, emptyList), watch: always(http.StatusOK, bookmark+broken), stream: always(http.StatusBadRequest, ""),
	}
	_, failed := start(t, s)
	waitFor(t, "OnFailure to be called", failed)
	waitFor(t, "OnFailure to be called again", failed)
	if n := s.watches.Load(); n > 3 {
		t.Errorf("there were %d watches in two seconds", n)
	}
}

// A conversion error, for example, fails every watch after a delay, so none makes progress.
func TestWatchesExcludesServerErrors(t *testing.T) {
	t.Parallel()
	s := &scriptedServer{
		list: always(http.StatusOK, emptyList), watch: always(afterASecond, broken), stream: always(http.StatusBadRequest, ""),
	}
	informer, failed := start(t, s)
	waitFor(t, "OnFailure to be called", failed)
	if n := informer.Watches(); n != 0 {
		t.Errorf("Watches() = %d, want 0", n)
	}
}

func TestUnreadableEventCausesRelist(t *testing.T) {
	for name, events := range map[string]string{
		"Undecodable": kindless,
		"Unencodable": "", // The API server ends each watch at that event, without an error.
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				relisted := make(chan struct{})
				s := &scriptedServer{watch: always(http.StatusOK, events), stream: always(http.StatusBadRequest, "")}
				s.list = func(string) (int, string) {
					if s.lists.Load() == 2 {
						close(relisted)
					}
					return http.StatusOK, emptyList
				}
				start(t, s)
				waitFor(t, "another list", relisted)
			})
		})
	}
}

// After an etcd restore, the API server may never reach the last observed resource version.
func TestResourceVersionTooLargeCausesRelist(t *testing.T) {
	t.Parallel()
	const newer = `{"apiVersion":"example.org/v1","kind":"WidgetList","metadata":{"resourceVersion":"9"},"items":[]}`
	opened := make(chan struct{}, 1)
	s := &scriptedServer{stream: always(http.StatusBadRequest, "")}
	s.list = func(version string) (int, string) {
		switch version {
		case "9":
			return http.StatusGatewayTimeout, tooLarge
		case "":
			return http.StatusOK, emptyList
		}
		return http.StatusOK, newer
	}
	s.watch = func(version string) (int, string) {
		if version == "9" {
			return http.StatusGone, expired
		}
		select {
		case opened <- struct{}{}:
		default:
		}
		return 0, ""
	}
	start(t, s)
	waitFor(t, "a watch from an earlier version", opened)
}

func TestFailedListBacksOff(t *testing.T) {
	t.Parallel()
	const sixTimesAtLeast = 3 * time.Second // 0.1 + 0.2 + 0.4 + 0.8 + 1.6 s, with 20% jitter
	s := &scriptedServer{list: always(http.StatusInternalServerError, ""), watch: always(0, ""), stream: always(http.StatusBadRequest, "")}
	began := time.Now()
	_, failed := start(t, s)
	for s.lists.Load() < 6 {
		waitFor(t, "another attempt", failed)
	}
	if took := time.Since(began); took < sixTimesAtLeast*4/5 {
		t.Errorf("six attempts took %s, want %s at least", took, sixTimesAtLeast*4/5)
	}
}
