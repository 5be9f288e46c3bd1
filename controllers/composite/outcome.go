// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"errors"

	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

// An outcome describes how a reconcile ended. It is decided once, and determines the history, the
// metrics, the next reconcile and whether deletion grace periods continue.
type outcome struct {
	ending ending
	// result labels the reconcile in metrics and in the history.
	result string
	err    error
}

type ending uint8

const (
	// endSucceeded has no error.
	endSucceeded ending = iota
	// endReported has an error that the XR's Synced condition reports.
	endReported
	// endUnreadable is like endReported, for an XR that exceeds the limits for decoding it. A retry
	// cannot help.
	endUnreadable
	// endUnreported has an error that is not in the XR's status.
	endUnreported
	// endDeferred has a transient error, which is retried without a status update or an event.
	endDeferred
	// endOutdated means that the XR changed during the reconcile, or that a cache was stale. The retry
	// updates the status. There is an error only if the reconcile had failed before it found that.
	endOutdated
	// endNotFound means that a write to the XR returned NotFound. Either the XR was deleted, or an API
	// server that just started does not serve its kind yet. It has no error.
	endNotFound
)

// Values of the result label of the reconcile counter.
const (
	resultSynced    = "synced"
	resultFailed    = "failed"
	resultFatal     = "fatal"
	resultWaiting   = "waiting"
	resultPaused    = "paused"
	resultDeleting  = "deleting"
	resultForgotten = "forgotten"
	resultOutdated  = "outdated"
)

func succeeded(result string) outcome { return outcome{ending: endSucceeded, result: result} }
func notFound(result string) outcome  { return outcome{ending: endNotFound, result: result} }
func outdated(err error) outcome      { return outcome{endOutdated, resultOutdated, err} }
func deferred(err error) outcome      { return outcome{endDeferred, resultWaiting, err} }

func failed(end ending, err error) outcome {
	var fatal *pipeline.FatalError
	switch {
	case apierror.IsWatchStarting(err):
		return outcome{end, resultWaiting, err}
	case errors.As(err, &fatal):
		return outcome{end, resultFatal, err}
	}
	return outcome{end, resultFailed, err}
}

// isAborted reports whether the next reconcile continues this one: it inherits the trigger, and
// deletion grace periods keep running.
func (o outcome) isAborted() bool { return o.ending == endOutdated || o.ending == endDeferred }

// isReported reports whether the XR's status shows the outcome.
func (o outcome) isReported() bool {
	return o.ending == endSucceeded || o.ending == endReported || o.ending == endUnreadable
}

// isSynced reports whether all phases and the status write succeeded.
func (o outcome) isSynced() bool { return o.ending == endSucceeded && o.result == resultSynced }

// needsRetry reports whether the next reconcile is a retry.
func (o outcome) needsRetry() bool { return o.err != nil || o.ending == endOutdated }
