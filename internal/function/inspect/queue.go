// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"context"
	"sync"

	"github.com/crosswatch-io/crosswatch/internal/function"
)

const (
	// maxCalls is the maximum queue length.
	maxCalls = 1024
	// maxBytes is the maximum total size of queued calls.
	maxBytes = 16 << 20
	// callOverheadBytes is the estimated size of a call without its messages.
	callOverheadBytes = 512
)

// A queue is a bounded FIFO of calls waiting to be written. It is safe for concurrent use.
type queue struct {
	// arrived is signaled by put.
	arrived chan struct{}
	metrics *Metrics

	mu      sync.Mutex // guards the fields below
	calls   []call
	bytes   int
	dropped uint64 // since the last take
	closed  bool   // if true, put drops calls
}

// A call is a queued function call.
type call struct {
	function.Inspection

	size int

	// tooLarge is true if the request and response were omitted because they exceed maxBytes.
	tooLarge bool
}

// dequeued is the result of take: the next call, if any, and the number dropped before it.
type dequeued struct {
	dropped uint64
	call    *call
}

func newQueue(metrics *Metrics) *queue {
	return &queue{arrived: make(chan struct{}, 1), metrics: metrics}
}

// put appends a call and drops the oldest ones while the queue exceeds its limits.
func (q *queue) put(i function.Inspection) {
	r := newCall(i)
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed {
		q.countDropped(1)
		return
	}
	q.calls = append(q.calls, r)
	q.bytes += r.size
	for len(q.calls) > maxCalls || q.bytes > maxBytes {
		q.removeFirst()
		q.countDropped(1)
	}
	select {
	case q.arrived <- struct{}{}:
	default:
	}
}

func newCall(i function.Inspection) call {
	r := call{Inspection: i}
	r.size = sizeOf(i)
	if r.size > maxBytes {
		r.Request = nil
		r.Response = nil
		r.tooLarge = true
		r.size = sizeOf(r.Inspection)
	}
	return r
}

// sizeOf returns the approximate size of a call in bytes.
func sizeOf(i function.Inspection) int {
	size := callOverheadBytes + len(i.Response)
	if i.Request != nil {
		size += i.Request.Retained()
	}
	return size
}

// next blocks until take succeeds. After ctx is canceled, it closes the queue and returns false
// once the queue is drained.
func (q *queue) next(ctx context.Context) (dequeued, bool) {
	for ctx.Err() == nil {
		if t, ok := q.take(); ok {
			return t, true
		}
		select {
		case <-q.arrived:
		case <-ctx.Done():
		}
	}
	q.close()
	return q.take()
}

func (q *queue) take() (dequeued, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	t := dequeued{dropped: q.dropped}
	q.dropped = 0
	if len(q.calls) > 0 {
		first := q.removeFirst()
		t.call = &first
	}
	return t, t.dropped > 0 || t.call != nil
}

// close makes put drop all further calls.
func (q *queue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
}

// clear drops all queued calls.
func (q *queue) clear() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.countDropped(len(q.calls))
	q.calls = nil
	q.bytes = 0
}

// removeFirst pops the oldest call and clears its slot for garbage collection. q.mu must be held.
func (q *queue) removeFirst() call {
	first := q.calls[0]
	q.calls[0] = call{}
	q.calls = q.calls[1:]
	q.bytes -= first.size
	return first
}

// countDropped is called with q.mu held.
func (q *queue) countDropped(n int) {
	q.dropped += uint64(n)
	q.metrics.dropped.Add(float64(n))
}
