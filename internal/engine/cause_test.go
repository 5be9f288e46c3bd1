// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

func TestCreationOfTheXRIsTheCauseInEitherOrder(t *testing.T) {
	t.Parallel()
	xr, first := types.NamespacedName{Name: "shop"}, time.Now()
	creation := Cause{Object: xr, Created: true, owner: xr, exempt: true}
	composition := Cause{Object: types.NamespacedName{Name: "apps"}, exempt: true}
	for _, events := range [][2]Cause{{creation, composition}, {composition, creation}} {
		events[0].at, events[1].at = first, first.Add(time.Second)
		if got := mergeCauses(xr, &events[0], &events[1]); got.Object != xr || !got.Created || !got.at.Equal(first) {
			t.Errorf("if %s is first, got %+v, want the creation with the earlier time", &events[0], got)
		}
	}
}

func TestAbortedReconcileKeepsItsCauseAndTime(t *testing.T) {
	t.Parallel()
	aborted := &Cause{at: time.Now()}
	meanwhile := &Cause{at: aborted.at.Add(time.Second)}
	if got := mergeCauses(types.NamespacedName{Name: "shop"}, meanwhile, aborted); got != aborted {
		t.Errorf("got %+v, want the cause of the aborted reconcile", got)
	}
}
