// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package deletion

import (
	"math"
	"time"

	"k8s.io/utils/clock"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Forecast describes the safeguards that would apply to an XR's newly undesired resources.
type Forecast struct {
	// Delay is the grace period.
	Delay time.Duration
	// Budgeted is true if the deletions count against the XRD's DeletionBudget.
	Budgeted bool
}

// Predict returns the Forecast for an XR that changes from stored to proposed and uses the revision.
func Predict(stored, proposed xr.XR, revision string, grace time.Duration) Forecast {
	q := NewGuard(nil, clock.RealClock{}).NewQueue(stored)
	q.Begin(stored, Trigger{})
	q.Update(nil, stored.CompositionRevisionRef(), nil)
	q.Begin(proposed, Trigger{})
	return Forecast{Delay: grace, Budgeted: !q.newPending(revision, nil).paid}
}

// Remaining returns how many more deletions the budget allows. It does not modify the budget.
func Remaining(budget *v1alpha1.DeletionBudget, now time.Time) int {
	granted, _ := spend(budget.DeepCopy(), math.MaxInt32, now)
	return granted
}
