// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/crosswatch-io/crosswatch/internal/function"
)

const (
	// flushTimeout limits writes during shutdown.
	flushTimeout = 2 * time.Second

	// Bounds of the retry backoff for a failing destination.
	minRetryDelay = 100 * time.Millisecond
	maxRetryDelay = 5 * time.Second

	// maxReusedBuffer is the capacity above which the line buffer is released after a write.
	maxReusedBuffer = 1 << 20
)

// A Stream writes redacted function calls to a destination while Start runs. It implements
// function.Inspector and manager.Runnable.
type Stream struct {
	to      Destination
	log     logr.Logger
	queue   *queue
	metrics *Metrics

	// Only the Start goroutine uses the fields below.

	// lines buffers at most one call and the gap before it. After a failed write, the buffer is
	// written again to the reopened destination.
	lines bytes.Buffer
	// holdsCall is true if lines contains a call and not just a gap.
	holdsCall bool
	// failing is true if the last open or write failed.
	failing bool
	backoff wait.Backoff
}

// NewStream returns a Stream. Calls inspected before Start are queued.
func NewStream(to Destination, metrics *Metrics, log logr.Logger) *Stream {
	return &Stream{to: to, log: log.WithValues("destination", to.String()), queue: newQueue(metrics), metrics: metrics, backoff: newBackoff()}
}

func newBackoff() wait.Backoff {
	return wait.Backoff{Duration: minRetryDelay, Factor: 2, Cap: maxRetryDelay, Steps: math.MaxInt}
}

// Inspect queues the call without blocking. It is safe for concurrent use.
func (s *Stream) Inspect(i function.Inspection) { s.queue.put(i) }

// NeedLeaderElection returns false: every replica streams its own calls.
func (s *Stream) NeedLeaderElection() bool { return false }

// Start writes until ctx is canceled and then flushes the queue. It always returns nil, because
// inspection must not stop the manager.
func (s *Stream) Start(ctx context.Context) error {
	defer s.close()
	for {
		err := s.serve(ctx)
		if err == nil {
			return nil
		}
		s.failed(err)
		if ctx.Err() != nil {
			return nil
		}
		select {
		case <-time.After(s.backoff.Step()):
		case <-ctx.Done():
		}
	}
}

// serve opens the destination and writes until an error occurs, or until ctx is canceled and the
// queue is drained.
func (s *Stream) serve(ctx context.Context) error {
	out, err := s.to.open(ctx)
	if err != nil {
		return err
	}
	defer out.Close()
	// A stalled viewer must not block shutdown. Regular files do not support deadlines.
	stop := context.AfterFunc(ctx, func() { _ = out.SetWriteDeadline(time.Now().Add(flushTimeout)) })
	defer stop()
	for s.fill(ctx) {
		if _, err := out.Write(s.lines.Bytes()); err != nil {
			return fmt.Errorf("cannot write: %w", err)
		}
		s.wrote()
	}
	return nil
}

// fill blocks until there are lines to write. It returns false if ctx is canceled and the queue is
// drained.
func (s *Stream) fill(ctx context.Context) bool {
	for s.lines.Len() == 0 {
		next, ok := s.queue.next(ctx)
		if !ok {
			return false
		}
		s.holdsCall = next.call != nil
		if err := next.write(&s.lines); err != nil {
			s.lines.Reset()
			s.log.Error(err, "Cannot encode a function call for inspection")
			s.metrics.dropped.Inc()
		}
	}
	return true
}

func (s *Stream) wrote() {
	if s.failing {
		s.log.Info("Inspection destination is writable again")
	}
	s.failing = false
	s.backoff = newBackoff()
	if s.lines.Cap() > maxReusedBuffer {
		s.lines = bytes.Buffer{}
	}
	s.lines.Reset()
}

// failed logs the first failure of several in a row.
func (s *Stream) failed(err error) {
	if !s.failing {
		s.log.Error(err, "Cannot write to the inspection destination, retrying")
	}
	s.failing = true
}

// close drops all unwritten calls.
func (s *Stream) close() {
	if s.lines.Len() > 0 && s.holdsCall {
		s.metrics.dropped.Inc()
	}
	s.queue.close()
	s.queue.clear()
}
