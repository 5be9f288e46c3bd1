// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"cmp"
	"time"
)

// Timing holds an informer's timeouts. Zero values select the defaults.
type Timing struct {
	// Watch is the maximum duration of a watch request, in whole seconds. Jitter shortens it by up
	// to half. RBAC is checked only when a watch starts, so it also bounds how long revoked
	// permissions go unnoticed. Defaults to 10 minutes.
	Watch time.Duration
	// Response is the timeout for gets, discovery and establishing a watch. Defaults to 30 seconds.
	Response time.Duration
	// List is the timeout for a list. Defaults to 75 seconds, above the API server's limit of a
	// minute.
	List time.Duration
	// Idle is how long a watch may receive nothing before it is restarted. Defaults to 3 minutes;
	// the API server sends a bookmark about once a minute.
	Idle time.Duration
	// Poll is the minimum interval between lists of a kind that cannot be watched. Defaults to a
	// minute.
	Poll time.Duration
	// Sync limits how long a reconcile blocks on the initial sync. After a timeout, the XR is
	// enqueued again when the informer has synced. Defaults to a second.
	Sync time.Duration
}

// OrDefaults returns the timing with defaults in place of zeros.
func (t Timing) OrDefaults() Timing {
	return Timing{
		Watch:    cmp.Or(t.Watch, 10*time.Minute),
		Response: cmp.Or(t.Response, 30*time.Second),
		List:     cmp.Or(t.List, 75*time.Second),
		Idle:     cmp.Or(t.Idle, 3*time.Minute),
		Poll:     cmp.Or(t.Poll, time.Minute),
		Sync:     cmp.Or(t.Sync, time.Second),
	}
}
