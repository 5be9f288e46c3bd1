// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package plugin

import "testing"

func TestDiffOfACompositionInALargeCluster(t *testing.T) {
	t.Logf("figure diff_200_of_800_xrs=%.1f s", diffAmongUnrelatedXRs(t, "LargeFleet", 200, 600).Seconds())
}
