// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package simapi

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
)

// A watcher is the body of a watch response. It has one reader.
type watcher struct {
	server  *Server
	request *request
	matches func(*object) bool
	more    chan struct{}

	// These are guarded by Server.mu.
	pending []event
	ended   bool

	// open sets these.
	ctx    context.Context // ends with the request, or at its timeout
	cancel context.CancelFunc
	unread []byte
}

type event struct {
	kind    watch.EventType
	object  func() []byte
	arrival time.Time
}

func (s *Server) watch(r *request) (response, error) {
	matches, err := r.selector()
	if err != nil {
		return response{}, err
	}
	w := &watcher{server: s, request: r, matches: matches, more: make(chan struct{}, 1)}
	from, _ := strconv.ParseUint(r.query.Get("resourceVersion"), 10, 64)
	switch streamsList := r.query.Get("sendInitialEvents") == "true"; {
	case streamsList || from == 0:
		for _, o := range r.resource.selected(matches) {
			w.notify(change{after: o}, time.Now())
		}
		if streamsList {
			w.send(watch.Bookmark, s.endOfList(r.version), time.Now().Add(s.latency()))
		}
	case from < r.resource.compacted:
		status := statusOf(errCompacted)
		w.pending, w.ended = []event{{kind: watch.Error, object: func() []byte { return encode(status) }}}, true
	default:
		for _, c := range r.resource.history {
			if c.version > from {
				w.notify(c, time.Now())
			}
		}
	}
	r.resource.watchers.Insert(w)
	return response{code: http.StatusOK, watcher: w}, nil
}

func (s *Server) endOfList(v *version) *object {
	bookmark := empty(v.GroupVersionKind)
	bookmark.SetResourceVersion(strconv.FormatUint(s.version, 10))
	bookmark.SetAnnotations(map[string]string{metav1.InitialEventsAnnotationKey: "true"})
	return newObject(nil, bookmark.Object, nil)
}

func (r *resource) endWatches() {
	for w := range r.watchers {
		w.ended = true
		signal(w.more)
	}
}

// notify reports an object that leaves the selection as deleted, with its last state within it.
func (w *watcher) notify(c change, arrival time.Time) {
	switch before, after := w.matches(c.before), w.matches(c.after); {
	case w.ended:
	case before && after:
		w.send(watch.Modified, c.after, arrival)
	case after:
		w.send(watch.Added, c.after, arrival)
	case before:
		w.send(watch.Deleted, c.before.at(c.version), arrival)
	}
}

func (w *watcher) send(kind watch.EventType, o *object, arrival time.Time) {
	w.pending = append(w.pending, event{kind: kind, object: func() []byte { return w.request.encode(o) }, arrival: arrival})
	signal(w.more)
}

func (w *watcher) open(ctx context.Context) io.ReadCloser {
	seconds, _ := strconv.Atoi(w.request.query.Get("timeoutSeconds"))
	w.ctx, w.cancel = context.WithTimeoutCause(ctx, cmp.Or(time.Duration(seconds)*time.Second, time.Hour), io.EOF)
	context.AfterFunc(w.ctx, func() { w.server.locked(func() { w.request.resource.watchers.Delete(w) }) })
	return w
}

// Read implements io.Reader.
func (w *watcher) Read(into []byte) (int, error) {
	if len(w.unread) == 0 {
		e, err := w.next()
		if err != nil {
			return 0, err
		}
		w.unread = slices.Concat([]byte(`{"type":"`+e.kind+`","object":`), e.object(), []byte("}\n"))
	}
	n := copy(into, w.unread)
	w.unread = w.unread[n:]
	return n, nil
}

// next leaves an event pending until it has arrived, so that the server is not idle in the meantime.
func (w *watcher) next() (event, error) {
	for w.ctx.Err() == nil {
		var pending []event
		var ended bool
		w.server.locked(func() { pending, ended = w.pending, w.ended })
		switch {
		case len(pending) > 0:
			if sleep(w.ctx, time.Until(pending[0].arrival)) == nil {
				w.server.locked(func() { w.pending = w.pending[1:] })
				return pending[0], nil
			}
		case ended:
			return event{}, io.EOF
		default:
			select {
			case <-w.more:
			case <-w.ctx.Done():
			}
		}
	}
	return event{}, context.Cause(w.ctx)
}

// Close implements io.Closer.
func (w *watcher) Close() error {
	w.cancel()
	return nil
}
