// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package faults

import (
	"math/rand/v2"
	"time"
)

// Most random delays only reorder messages. One in longDelayOdds is long enough for a test to overtake the client.
const (
	maxShortDelay = 10 * time.Millisecond
	maxLongDelay  = 500 * time.Millisecond
	longDelayOdds = 50
)

// DelayAtRandom adds a random delay to each later request, response and read from a watch. The delays
// do not depend on the seed, so each run of a test has others.
func (p *Proxy) DelayAtRandom() { p.delaysAtRandom.Store(true) }

// delay spares discovery, during which a RESTMapper holds a mutex. Simulated time could then not pass.
func (p *Proxy) delay(r Request, canceled <-chan struct{}) {
	if !p.delaysAtRandom.Load() || r.Resource == "" {
		return
	}
	limit := maxShortDelay
	if rand.N(longDelayOdds) == 0 {
		limit = maxLongDelay
	}
	p.lagging.Add(1)
	defer p.lagging.Add(-1)
	select {
	case <-time.After(rand.N(limit)):
	case <-canceled:
	}
}
