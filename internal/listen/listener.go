// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package listen

import (
	"net"
	"slices"
	"sync"
	"time"
)

// A ticket is a connection's place at a listener.
type ticket struct {
	listener *listener
	socket   net.Conn
	source   string // the client's IP address

	// The listener's lock guards these fields.
	seatedAt       time.Time
	hasBegunHeader bool
	isOpen, isKept bool
}

// A listener shares its queue and its seats evenly between source addresses, so a flood from a pod delays the kubelet
// and the API server by at most stallTimeout, unless they hold half of the seats themselves. It is safe for concurrent use.
type listener struct {
	net.Listener

	limits   Limits
	wrap     func(*ticket) net.Conn
	changed  chan struct{} // wakes up Accept
	failures chan error    // of the socket, for Accept
	closed   chan struct{}
	close    func() error

	mu             sync.Mutex // guards the fields below
	queued, seated []*ticket  // oldest first
	open, kept     int        // open includes the seated and the kept connections
	lastVacancy    time.Time  // when a connection last found a free seat
}

func newListener(socket net.Listener, limits Limits, wrap func(*ticket) net.Conn) *listener {
	l := &listener{Listener: socket, limits: limits, wrap: wrap, changed: make(chan struct{}, 1), failures: make(chan error), closed: make(chan struct{})}
	var receiving sync.WaitGroup
	receiving.Go(l.receive)
	l.close = sync.OnceValue(func() error {
		close(l.closed)
		err := socket.Close()
		receiving.Wait()
		l.mu.Lock()
		waiting := slices.Concat(l.queued, l.seated)
		l.queued = nil
		l.mu.Unlock()
		for _, t := range waiting {
			_ = t.socket.Close()
		}
		return err
	})
	return l
}

// Close also closes the connections that have not sent a request, which would delay a shutdown.
func (l *listener) Close() error { return l.close() }

// receive empties the kernel's backlog, in which a client would wait behind a whole flood.
func (l *listener) receive() {
	for {
		socket, err := l.Listener.Accept()
		if err != nil {
			select {
			case l.failures <- err: // net/http backs off or stops.
				continue
			case <-l.closed:
				return
			}
		}
		source, _, _ := net.SplitHostPort(socket.RemoteAddr().String())
		if dropped := l.enqueue(&ticket{listener: l, socket: socket, source: source}); dropped != nil {
			_ = dropped.socket.Close()
		}
	}
}

// enqueue returns the ticket that a full queue drops, or nil.
func (l *listener) enqueue(t *ticket) (dropped *ticket) {
	l.mu.Lock()
	defer l.mu.Unlock()
	defer l.notify()
	l.queued = append(l.queued, t)
	if len(l.queued) > maxQueued {
		dropped = oldestOfLargestSource(l.queued)
		remove(&l.queued, dropped)
	}
	return dropped
}

// Accept returns a connection once it has a seat.
func (l *listener) Accept() (net.Conn, error) {
	for {
		next, evicted, wait := l.seat()
		if evicted != nil {
			_ = evicted.socket.Close()
		}
		if next != nil {
			return l.wrap(next), nil
		}
		var due <-chan time.Time
		if wait > 0 {
			due = time.After(wait)
		}
		select {
		case <-due:
		case <-l.changed:
		case err := <-l.failures:
			return nil, err
		case <-l.closed:
			return nil, net.ErrClosed
		}
	}
}

// seat seats the next connection, if necessary in the place of a stalled one. If it cannot, it returns the time after
// which it can, or 0 if that needs a change.
func (l *listener) seat() (next, evicted *ticket, wait time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queued) == 0 || l.open >= maxOpen {
		return nil, nil, 0
	}
	if len(l.seated) < l.limits.seats {
		l.lastVacancy = time.Now()
	} else {
		evicted = oldestOfLargestSource(l.seated)
		if wait = l.untilStalled(evicted); wait > 0 {
			return nil, nil, wait
		}
		remove(&l.seated, evicted)
	}
	seats := countBySource(l.seated)
	next = slices.MinFunc(l.queued, func(a, b *ticket) int { return seats[a.source] - seats[b.source] })
	remove(&l.queued, next)
	next.seatedAt, next.isOpen = time.Now(), true
	l.seated = append(l.seated, next)
	l.open++
	return next, evicted, 0
}

// untilStalled returns how much longer the ticket may keep a seat that another needs. While seats become free anyway,
// a slow client may only be part of a burst. It requires l.mu.
func (l *listener) untilStalled(t *ticket) time.Duration {
	paused := time.Since(l.lastVacancy)
	stalled := min(time.Since(t.seatedAt), paused)
	switch {
	case t.hasBegunHeader:
		return headerStallTimeout - stalled
	case slices.ContainsFunc(l.queued, func(waiting *ticket) bool { return waiting.source != t.source }):
		return stallTimeout - stalled
	default:
		return max(stallTimeout-stalled, pauseTimeout-paused)
	}
}

// hurry shortens the time for which the ticket may keep its seat.
func (t *ticket) hurry() {
	l := t.listener
	l.mu.Lock()
	defer l.mu.Unlock()
	if !t.hasBegunHeader {
		t.hasBegunHeader = true
		l.notify()
	}
}

// arrive frees the ticket's seat, and reports whether its connection is one of those that are kept alive. A kept
// connection is never evicted, because its client may be sending a request that it cannot retry.
func (t *ticket) arrive() bool {
	l := t.listener
	l.mu.Lock()
	defer l.mu.Unlock()
	if remove(&l.seated, t) {
		l.notify()
	}
	if t.isOpen && !t.isKept && l.kept < l.limits.kept {
		t.isKept = true
		l.kept++
	}
	return t.isKept
}

// release frees all that a closed connection holds. It is idempotent.
func (t *ticket) release() {
	l := t.listener
	l.mu.Lock()
	defer l.mu.Unlock()
	remove(&l.seated, t)
	if t.isOpen {
		l.open--
	}
	if t.isKept {
		l.kept--
	}
	t.isOpen, t.isKept = false, false
	l.notify()
}

func (l *listener) notify() {
	select {
	case l.changed <- struct{}{}:
	default:
	}
}

func oldestOfLargestSource(tickets []*ticket) *ticket {
	counts := countBySource(tickets)
	return slices.MaxFunc(tickets, func(a, b *ticket) int { return counts[a.source] - counts[b.source] })
}

func countBySource(tickets []*ticket) map[string]int {
	counts := map[string]int{}
	for _, t := range tickets {
		counts[t.source]++
	}
	return counts
}

// remove reports whether the list had the ticket.
func remove(list *[]*ticket, t *ticket) bool {
	i := slices.Index(*list, t)
	if i >= 0 {
		*list = slices.Delete(*list, i, i+1)
	}
	return i >= 0
}
