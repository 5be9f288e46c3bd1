// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apierror

import (
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime/schema"

	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// WatchError reports that a kind cannot be read from its watch. Its text does not change while the
// state stays the same. Callers need not retry: when the watch becomes active, it enqueues every XR
// that references the kind.
type WatchError struct {
	GVK     schema.GroupVersionKind
	State   watchv1alpha1.WatchState
	Message string
	// Served is another version in which the API server serves the kind, or empty.
	Served string
}

func (e *WatchError) Error() string {
	return fmt.Sprintf("cannot watch kind %q of %s: %s", e.GVK.Kind, e.GVK.GroupVersion(), e.Message)
}

// Waiting reports whether the watch is still performing its initial sync.
func (e *WatchError) Waiting() bool { return e.State == watchv1alpha1.WatchStarting }

// IsWatchStarting reports whether err wraps a WatchError for a watch that has not synced yet.
func IsWatchStarting(err error) bool {
	var watchErr *WatchError
	return errors.As(err, &watchErr) && watchErr.Waiting()
}

// ErrStaleCache means that a reconcile read from a cache that is no longer valid. The caller must
// discard its results and retry.
var ErrStaleCache = errors.New("the cache is out of date and is being rebuilt")

// ErrBehind is a reason why a cache is not current. It can follow "the watch of a kind".
var ErrBehind = errors.New("has not caught up with the API server")
