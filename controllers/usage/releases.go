// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package usage

import (
	"fmt"
	"sync"

	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	kubeusage "github.com/crosswatch-io/crosswatch/internal/kube/usage"
)

// errReleasing requeues a Usage whose used object may be about to lose its label.
var errReleasing = fmt.Errorf("another Usage is releasing the object: %w", patch.ErrStale)

// releaseTracker counts the releases in progress across the controllers of all Usage kinds. A
// release begins before it reads the index, and a Usage is in the index before it is reconciled.
// Either the release sees a new Usage, or that Usage sees the release or its result.
type releaseTracker struct {
	mu     sync.Mutex
	active map[kubeusage.Key]int // guarded by mu
}

func (t *releaseTracker) begin(used kubeusage.Key) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.active[used]++
}

func (t *releaseTracker) end(used kubeusage.Key) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.active[used]--
	if t.active[used] == 0 {
		delete(t.active, used)
	}
}

func (t *releaseTracker) isActive(used kubeusage.Key) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.active[used] > 0
}
