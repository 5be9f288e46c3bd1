// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package revision

import (
	"sync/atomic"
	"testing"
	"testing/synctest"

	"golang.org/x/sync/errgroup"
)

func TestRevisionsShareRequestSlots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var started atomic.Int64
		var revisions errgroup.Group
		finish := make(chan error)
		for range 20 {
			revisions.Go(func() error {
				return forEach(t.Context(), make([]int, concurrency), func(int) error {
					started.Add(1)
					return <-finish
				})
			})
		}
		synctest.Wait()
		concurrent := started.Load()
		close(finish)
		if err := revisions.Wait(); err != nil || concurrent != totalConcurrency {
			t.Errorf("got %d concurrent requests and error %v, want %d", concurrent, err, totalConcurrency)
		}
	})
}
