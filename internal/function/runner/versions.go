// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"sync"
	"time"
)

// versions tracks the last active version of each function. It is safe for concurrent use.
type versions struct {
	mu   sync.Mutex // guards last
	last map[string]version
}

type version struct {
	name     string
	endpoint string
	created  time.Time
	// dedicated is true if the endpoint selects only the pods of this revision.
	dedicated bool

	// rolloutEnd is the time until which the previous version may respond at the same endpoint.
	rolloutEnd time.Time
}

// observe records the active version. It returns the end of its rollout, or zero if that has
// passed.
func (v *versions) observe(function string, now version, at time.Time, rolloutPeriod time.Duration) time.Time {
	v.mu.Lock()
	defer v.mu.Unlock()
	before, known := v.last[function]
	switch {
	case !known:
		if !now.dedicated {
			now.rolloutEnd = now.created.Add(rolloutPeriod) // The rollout may predate this process.
		}
	case before.name == now.name:
		now.rolloutEnd = before.rolloutEnd
	case before.endpoint == now.endpoint:
		now.rolloutEnd = at.Add(rolloutPeriod)
	}
	if rolloutPeriod == 0 || !at.Before(now.rolloutEnd) {
		now.rolloutEnd = time.Time{}
	}
	if v.last == nil {
		v.last = map[string]version{}
	}
	v.last[function] = now
	return now.rolloutEnd
}

func (v *versions) drop(function string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	delete(v.last, function)
}
