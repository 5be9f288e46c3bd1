// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package scheduling

import (
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestArrivalCostsTheSameInALeanFleetOfAThousand(t *testing.T) {
	if !framework.IsSimulated() {
		t.Skip("only simulated runs are compared")
	}
	t.Parallel()
	expectSameCostOfArrival(t, 100, 1000)
}
