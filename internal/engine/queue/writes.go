// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package queue

import (
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/priority"
)

// writeRetention is how long the event of a write may take. A later one counts as another client's.
const writeRetention = 30 * time.Second

// VersionDeleted stands for the resource version of a deletion, which clients do not receive.
const VersionDeleted = "deleted"

// A Writer describes the reconcile that makes a write.
type Writer struct {
	Priority priority.Level
	// FanOut is the size of the fan-out that started the reconcile, or zero.
	FanOut int
	// FollowUntil is that of the last Decision on the reconciled XR.
	FollowUntil time.Time

	queue *Queue
	key   types.NamespacedName
}

// Writer describes the XR's running reconcile.
func (q *Queue) Writer(key types.NamespacedName) *Writer {
	w := &Writer{queue: q, key: key}
	q.withRunning(key, func(it *item) {
		w.Priority = it.running.priority
		w.FanOut = it.running.fanOut
		w.FollowUntil = it.running.followUntil
	})
	return w
}

// A Target identifies a written object in all versions of its API.
type Target struct {
	Resource schema.GroupResource
	Object   types.NamespacedName
}

// Writes remembers the recent writes of all reconciles in a process. It affects only when an XR is
// reconciled. The zero value is ready for concurrent use.
type Writes struct {
	mu       sync.Mutex
	byTarget map[Target][]*write // guarded by mu, as are the writes
}

type write struct {
	writer *Writer
	ended  bool
	// version is the resulting resource version. It is empty unless the write has succeeded.
	version string
	// presumed has the events that arrived before the response.
	presumed []presumption
}

type presumption struct {
	version string
	notify  func(*Writer)
}

// Begin records a write before it is sent. The caller must call end with the resulting resource
// version, or with "" after an error.
func (w *Writes) Begin(target Target, writer *Writer) (end func(version string)) {
	sent := &write{writer: writer}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.byTarget == nil {
		w.byTarget = map[Target][]*write{}
	}
	w.byTarget[target] = append(w.byTarget[target], sent)
	return func(version string) { w.end(target, sent, version) }
}

func (w *Writes) end(target Target, sent *write, version string) {
	w.mu.Lock()
	presumed := sent.presumed
	*sent = write{writer: sent.writer, ended: true, version: version}
	w.mu.Unlock()

	time.AfterFunc(writeRetention, func() { w.forget(target, sent) })
	for _, event := range presumed {
		if event.version != version {
			w.Attribute(target, event.version, event.notify)
		}
	}
}

func (w *Writes) forget(target Target, sent *write) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.byTarget[target] = slices.DeleteFunc(w.byTarget[target], func(other *write) bool { return other == sent })
	if len(w.byTarget[target]) == 0 {
		delete(w.byTarget, target)
	}
	if len(w.byTarget) == 0 {
		w.byTarget = nil // Go maps do not shrink.
	}
}

// Attribute calls notify with the writer of an object's version, or with nil for another client.
//
// An event can precede the response to its write, so Attribute presumes that a write in flight has
// caused it. If the response shows otherwise, notify is called again, from the writer's goroutine.
func (w *Writes) Attribute(target Target, version string, notify func(*Writer)) {
	notify(w.find(target, presumption{version, notify}))
}

func (w *Writes) find(target Target, event presumption) *Writer {
	w.mu.Lock()
	defer w.mu.Unlock()
	var inFlight *write
	for _, sent := range w.byTarget[target] {
		if !sent.ended {
			inFlight = sent
		} else if sent.version == event.version {
			return sent.writer
		}
	}
	if inFlight == nil {
		return nil
	}
	inFlight.presumed = append(inFlight.presumed, event)
	return inFlight.writer
}
