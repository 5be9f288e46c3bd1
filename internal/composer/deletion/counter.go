// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package deletion

import "sync/atomic"

// A Counter sums the held deletions of the Queues of one XRD. It is safe for concurrent use, and the
// zero value is ready for use.
type Counter struct{ held atomic.Int64 }

// Held returns the number of undesired resources that wait for more than their grace period.
func (c *Counter) Held() int { return int(c.held.Load()) }
