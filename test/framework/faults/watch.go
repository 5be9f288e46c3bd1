// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package faults

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
)

// CutMode selects how a watch is terminated.
type CutMode int

// Modes for Cut.
const (
	Gracefully CutMode = iota // clean close, as on a server-side timeout
	Abruptly                  // abort between two events
	MidObject                 // abort in the middle of an event
)

// Cut terminates the matching open watches and returns their number. Clients can reconnect
// immediately.
func (p *Proxy) Cut(how CutMode, on Predicate) int {
	p.mu.Lock()
	var cut []*stream
	for s, request := range p.watches {
		if on.matches(request) {
			cut = append(cut, s)
		}
	}
	p.mu.Unlock()
	for _, s := range cut {
		s.cut(how)
	}
	return len(cut)
}

// Freeze makes the matching open watches forward nothing, not even their end, until they are cut or
// the client disconnects. It returns their number. New watches are unaffected.
func (p *Proxy) Freeze(on Predicate) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	n := 0
	for s, request := range p.watches {
		if on.matches(request) {
			s.frozen.Store(true)
			n++
		}
	}
	return n
}

// Watching returns the number of matching open watches.
func (p *Proxy) Watching(on Predicate) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	n := 0
	for _, request := range p.watches {
		if on.matches(request) {
			n++
		}
	}
	return n
}

// IsLagging reports whether a Lag or a random delay is holding back a message.
func (p *Proxy) IsLagging() bool { return p.lagging.Load() > 0 }

// open wraps and registers the body of a watch response so that it can be cut.
func (p *Proxy) open(r Request, response *http.Response) io.ReadCloser {
	s := &stream{
		proxy: p, request: r, source: response.Body,
		clientDone: response.Request.Context().Done(), fragment: fragmentOf(response.Header.Get("Content-Type")),
		ended: make(chan struct{}),
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.watches[s] = r
	return s
}

// find returns the first injection of a type that matches a request, or nil.
func (p *Proxy) find(r Request, is func(Fault) bool) *Injection {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, i := range p.injections {
		if is(i.fault) && i.fault.On.matches(r) {
			return i
		}
	}
	return nil
}

// fragmentOf returns the first half of an event in the encoding of a watch.
func fragmentOf(contentType string) []byte {
	if strings.Contains(contentType, "protobuf") {
		// Each event has a four-byte length prefix.
		return []byte{0, 0, 0, 100, 'k', '8', 's', 0, 10}
	}
	return []byte(`{"type":"MODIFIED","object":{"apiVersion":"v1","kind":"Conf`)
}

var errCut = errors.New("the watch is cut")

// stream is the body of an open watch. It has a single reader; any goroutine may call cut.
type stream struct {
	proxy      *Proxy
	request    Request
	source     io.ReadCloser
	clientDone <-chan struct{} // closed when the client disconnects
	fragment   []byte
	frozen     atomic.Bool

	mu    sync.Mutex
	how   CutMode       // guarded by mu
	last  []byte        // bytes to send after the cut; guarded by mu
	ended chan struct{} // closed, under mu, when the stream is cut
}

func (s *stream) cut(how CutMode) {
	s.end(how)
	// Unblock a pending Read. The error is irrelevant.
	_ = s.source.Close()
}

func (s *stream) end(how CutMode) {
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case <-s.ended:
		return
	default:
	}
	s.how = how
	if how == MidObject {
		s.last = s.fragment
	}
	close(s.ended)
}

// Read implements io.Reader.
func (s *stream) Read(into []byte) (int, error) {
	n, err := s.source.Read(into)
	s.proxy.delay(s.request, s.clientDone)
	if s.frozen.Load() {
		select {
		case <-s.ended:
		case <-s.clientDone:
		}
	}
	if lagging := s.proxy.find(s.request, func(f Fault) bool { return f.Lag > 0 }); lagging != nil {
		s.proxy.lagging.Add(1)
		lagging.wait(lagging.fault.Lag, s.clientDone)
		s.proxy.lagging.Add(-1)
	}
	if held := s.proxy.find(s.request, func(f Fault) bool { return f.Hang }); held != nil {
		select {
		case <-held.healed:
			return 0, errCut
		case <-s.ended:
		case <-s.clientDone:
		}
	}
	select {
	case <-s.ended:
		return s.readRemainder(into)
	default:
		return n, err
	}
}

// readRemainder returns the final bytes and error of a cut watch.
func (s *stream) readRemainder(into []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.how == Gracefully {
		return 0, io.EOF
	}
	if len(s.last) == 0 {
		return 0, errCut
	}
	n := copy(into, s.last)
	s.last = s.last[n:]
	return n, nil
}

// Close implements io.Closer.
func (s *stream) Close() error {
	s.proxy.forget(s)
	return s.source.Close()
}

func (p *Proxy) forget(s *stream) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.watches, s)
}
