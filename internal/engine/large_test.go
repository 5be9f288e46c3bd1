// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import "testing"

func TestLargeReconcilesAreLimitedByGroup(t *testing.T) {
	var l largeReconciles
	a, b := largeGroup{tenant: "a"}, largeGroup{tenant: "b"}
	for range maxLargeReconciles {
		if !l.add(a, 1) {
			t.Fatal("a reconcile within the limit was refused")
		}
	}
	if l.add(a, 1) || !l.add(b, 1) {
		t.Error("the limit must apply to the first tenant only")
	}
	if !l.add(a, -1) || !l.add(a, 1) {
		t.Error("a finished reconcile did not free its slot")
	}
}
